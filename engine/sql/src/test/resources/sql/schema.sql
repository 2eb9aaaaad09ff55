CREATE TABLE users (
  id INTEGER PRIMARY KEY,
  name TEXT,
  email TEXT COLLATE NOCASE,
  age INT,
  org_id INT,
  data TEXT
);
CREATE INDEX users_age ON users (age);
CREATE TABLE orders (id INTEGER PRIMARY KEY, user_id INT, total REAL, ts TEXT, tag TEXT);
CREATE INDEX orders_user ON orders (user_id);
CREATE TABLE orgs (id INTEGER PRIMARY KEY, name TEXT, org_id INT);
CREATE TABLE kv (k TEXT PRIMARY KEY, v BLOB, n INT DEFAULT 0) WITHOUT ROWID;
CREATE TABLE "weird table" ("order" INT, x INT, y INT, "a b" TEXT, [select] TEXT, `é` TEXT);
CREATE TABLE checked (a INT NOT NULL, CONSTRAINT small CHECK (a < 9));
CREATE TABLE ids (id INTEGER PRIMARY KEY);
CREATE VIEW adults AS SELECT id, name AS called FROM users WHERE age >= 18;
