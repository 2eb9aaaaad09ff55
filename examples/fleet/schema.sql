CREATE TABLE machines (
    host TEXT NOT NULL,
    id TEXT NOT NULL,
    app TEXT NOT NULL CHECK (app GLOB '[a-z]*' AND app NOT GLOB '*[^a-z0-9-]*'),
    address TEXT NOT NULL
        CHECK (address GLOB '[0-9]*.[0-9]*.[0-9]*.[0-9]*' AND address NOT GLOB '*[^0-9.]*')
        CHECK (NOT (address GLOB '*.*.*.*.*' OR address GLOB '*[0-9][0-9][0-9][0-9]*'))
        CHECK (NOT (address GLOB '*[3-9][0-9][0-9]*' OR address GLOB '*2[6-9][0-9]*' OR address GLOB '*25[6-9]*')),
    port INTEGER NOT NULL CHECK (port BETWEEN 1 AND 65535),
    PRIMARY KEY (host, id)
);
