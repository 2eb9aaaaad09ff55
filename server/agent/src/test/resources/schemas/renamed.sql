-- A small library whose tables and columns are renamed by Django, Rails and handwritten migrations.
CREATE TABLE writer (id INTEGER PRIMARY KEY, fullname TEXT NOT NULL UNIQUE);
CREATE TABLE book (id INTEGER PRIMARY KEY, writer INTEGER NOT NULL REFERENCES writer (id) ON DELETE CASCADE, title TEXT NOT NULL);
CREATE INDEX book_title ON book (title);

-- one
INSERT INTO writer VALUES (1, 'Ida'), (2, 'Bo');
INSERT INTO book VALUES (1, 1, 'Tea'), (2, 2, 'Salt');
-- other
ALTER TABLE writer RENAME TO author;
ALTER TABLE author RENAME COLUMN fullname TO name;
INSERT INTO author VALUES (3, 'Eve');
-- one
ALTER TABLE book RENAME writer TO author;
INSERT INTO book VALUES (3, 3, 'Ash');
CREATE TABLE "new__book" ("id" INTEGER PRIMARY KEY, "title" TEXT NOT NULL, "author" INTEGER NOT NULL REFERENCES "author" ("id") ON DELETE CASCADE);
INSERT INTO "new__book" ("id", "title", "author") SELECT "id", "title", "author" FROM "book";
DROP TABLE "book";
ALTER TABLE "new__book" RENAME TO "book";
-- other
DELETE FROM author WHERE name = 'Bo';
-- then
SELECT group_concat(name || ' ' || title) FROM (SELECT name, title FROM book JOIN author ON author.id = author ORDER BY title)
Eve Ash,Ida Tea
