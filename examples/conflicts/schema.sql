CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);

-- A counter that loses increments, and one that has a row for each node.
CREATE TABLE counter (page TEXT PRIMARY KEY, n INTEGER);
CREATE TABLE hits (page TEXT, node BLOB, n INTEGER, PRIMARY KEY (page, node));

CREATE TABLE team (id INTEGER PRIMARY KEY);
CREATE TABLE person (id INTEGER PRIMARY KEY, email TEXT UNIQUE, team INTEGER REFERENCES team (id));
