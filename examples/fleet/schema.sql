CREATE TABLE machines (
    host TEXT NOT NULL,
    id TEXT NOT NULL,
    app TEXT NOT NULL,
    address TEXT NOT NULL,
    port INTEGER NOT NULL,
    boot_id TEXT,
    PRIMARY KEY (host, id)
);
