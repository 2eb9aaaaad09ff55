CREATE TABLE item (
    id INTEGER PRIMARY KEY,
    name TEXT NOT NULL DEFAULT 'new',
    price REAL,
    stock INTEGER NOT NULL DEFAULT 7,
    image BLOB
);

CREATE INDEX item_name ON item (name);

CREATE TABLE place (
    shelf TEXT NOT NULL,
    level INTEGER NOT NULL,
    item INTEGER,
    PRIMARY KEY (shelf, level)
);

CREATE TABLE sample (
    id INTEGER NOT NULL PRIMARY KEY,
    int8_value INTEGER,
    float8_value REAL,
    bool_value BOOLEAN,
    text_value TEXT,
    bytea_value BLOB,
    numeric_value NUMERIC,
    timestamp_value TIMESTAMP,
    timestamptz_value TIMESTAMPTZ,
    date_value DATE,
    uuid_value UUID,
    json_value JSON
);
