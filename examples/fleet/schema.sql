CREATE TABLE machines (
    host TEXT NOT NULL,
    id TEXT NOT NULL,
    app TEXT NOT NULL CHECK (app GLOB '[a-z]*' AND app NOT GLOB '*[^a-z0-9-]*'),
    address TEXT NOT NULL CHECK (address NOT GLOB '*[^0-9.]*'),
    port INTEGER NOT NULL CHECK (port BETWEEN 1 AND 65535),
    PRIMARY KEY (host, id)
);
