-- A forum, with the tables of Flarum.
CREATE TABLE "groups" (id INTEGER PRIMARY KEY AUTOINCREMENT, name_singular VARCHAR(100) NOT NULL, name_plural VARCHAR(100) NOT NULL, color VARCHAR(20));
CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, username VARCHAR(100) NOT NULL UNIQUE, email VARCHAR(150) NOT NULL UNIQUE, is_email_confirmed TINYINT(1) NOT NULL DEFAULT 0, joined_at DATETIME, comment_count INT NOT NULL DEFAULT 0);
CREATE TABLE group_user (user_id INT NOT NULL REFERENCES users (id) ON DELETE CASCADE, group_id INT NOT NULL REFERENCES "groups" (id) ON DELETE CASCADE, PRIMARY KEY (user_id, group_id));
CREATE TABLE discussions (id INTEGER PRIMARY KEY AUTOINCREMENT, title VARCHAR(200) NOT NULL, comment_count INT NOT NULL DEFAULT 1, created_at DATETIME NOT NULL, user_id INT REFERENCES users (id) ON DELETE SET NULL, first_post_id INT REFERENCES posts (id) ON DELETE SET NULL, slug VARCHAR(255) NOT NULL);
CREATE TABLE posts (id INTEGER PRIMARY KEY AUTOINCREMENT, discussion_id INT NOT NULL REFERENCES discussions (id) ON DELETE CASCADE, number INT, created_at DATETIME NOT NULL, user_id INT REFERENCES users (id) ON DELETE SET NULL, type VARCHAR(100), content MEDIUMTEXT, UNIQUE (discussion_id, number));
CREATE TABLE settings ("key" VARCHAR(100) PRIMARY KEY, value TEXT);

-- one
INSERT INTO users (username, email) VALUES ('ida', 'ida@example.org');
INSERT INTO discussions (title, created_at, user_id, slug) SELECT 'Boats', '2026-01-02', id, 'boats' FROM users;
INSERT INTO posts (discussion_id, number, created_at, user_id, content) SELECT id, 1, created_at, user_id, 'I like them' FROM discussions;
UPDATE discussions SET first_post_id = (SELECT id FROM posts);
-- other
INSERT INTO posts (discussion_id, number, created_at, content) SELECT id, 2, '2026-01-03', 'So do I' FROM discussions;
UPDATE discussions SET comment_count = (SELECT count(*) FROM posts WHERE discussion_id = discussions.id);
-- one
DELETE FROM users;
-- then
SELECT title, comment_count, d.user_id, p.content FROM discussions d JOIN posts p ON p.id = first_post_id
Boats|2|null|I like them
