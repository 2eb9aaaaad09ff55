-- Each host writes only its own rows, so writes never conflict.
CREATE TABLE service (
    host TEXT NOT NULL,
    name TEXT NOT NULL,
    port INTEGER NOT NULL,
    healthy INTEGER NOT NULL DEFAULT 1,
    PRIMARY KEY (host, name)
);
