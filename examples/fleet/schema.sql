CREATE TABLE machines (
    host TEXT NOT NULL,
    id TEXT NOT NULL,
    app TEXT NOT NULL,
    address TEXT NOT NULL,
    port INTEGER NOT NULL,
    PRIMARY KEY (host, id)
);
