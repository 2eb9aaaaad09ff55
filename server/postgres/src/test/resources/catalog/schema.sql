CREATE TABLE customers(
    id INTEGER PRIMARY KEY,
    email TEXT NOT NULL UNIQUE,
    name VARCHAR(40) NOT NULL DEFAULT 'nobody',
    born DATE,
    vip BOOL DEFAULT 0,
    balance NUMERIC(10, 2),
    photo BLOB,
    CHECK (length(name) > 0)
);
CREATE UNIQUE INDEX one_vip ON customers(vip) WHERE vip = 1;
CREATE INDEX customers_lower ON customers(lower(email), born DESC);

CREATE TABLE "Order Lines"(
    "Order" INTEGER NOT NULL,
    line INTEGER NOT NULL,
    customer INTEGER REFERENCES customers(id) ON DELETE CASCADE,
    price REAL,
    amount INTEGER CONSTRAINT some_at_least CHECK (amount > 0),
    total REAL GENERATED ALWAYS AS (price * amount) STORED,
    made_at TIMESTAMP DEFAULT CURRENT_TIMESTAMP,
    "odd""name" JSON,
    PRIMARY KEY ("Order", line)
);
CREATE INDEX lines_by_customer ON "Order Lines"(customer);

CREATE TABLE notes(
    "order" INTEGER,
    line INTEGER,
    body TEXT,
    seen TIMESTAMPTZ,
    token UUID,
    CONSTRAINT of_line FOREIGN KEY ("order", line) REFERENCES "Order Lines"("Order", line)
);

CREATE VIEW vips AS SELECT id, email FROM customers WHERE vip = 1;

CREATE TRIGGER stamp AFTER INSERT ON notes BEGIN
    UPDATE notes SET seen = CURRENT_TIMESTAMP WHERE rowid = new.rowid;
END;

-- Internal objects of a replicated table, which the catalogs must hide.
CREATE TABLE customers__vg_clock(id INTEGER PRIMARY KEY, version INTEGER);
CREATE INDEX customers__vg_clock_version ON customers__vg_clock(version);
