-- A blog, with the tables and columns of WordPress.
CREATE TABLE users (
    ID INTEGER PRIMARY KEY AUTOINCREMENT,
    user_login VARCHAR(60) NOT NULL DEFAULT '',
    user_pass VARCHAR(255) NOT NULL DEFAULT '',
    user_email VARCHAR(100) NOT NULL DEFAULT '',
    user_registered DATETIME NOT NULL DEFAULT '0000-00-00 00:00:00',
    user_status INT(11) NOT NULL DEFAULT 0
);
CREATE INDEX user_login_key ON users (user_login);
CREATE TABLE posts (
    ID INTEGER PRIMARY KEY AUTOINCREMENT,
    post_author BIGINT(20) NOT NULL DEFAULT 0,
    post_date DATETIME NOT NULL DEFAULT '0000-00-00 00:00:00',
    post_content LONGTEXT NOT NULL,
    post_title TEXT NOT NULL,
    post_status VARCHAR(20) NOT NULL DEFAULT 'publish',
    comment_count BIGINT(20) NOT NULL DEFAULT 0
);
CREATE INDEX type_status_date ON posts (post_status, post_date, ID);
CREATE TABLE comments (
    comment_ID INTEGER PRIMARY KEY AUTOINCREMENT,
    comment_post_ID BIGINT(20) NOT NULL DEFAULT 0,
    comment_author TINYTEXT NOT NULL,
    comment_content TEXT NOT NULL,
    comment_approved VARCHAR(20) NOT NULL DEFAULT '1'
);
CREATE TABLE options (
    option_id INTEGER PRIMARY KEY AUTOINCREMENT,
    option_name VARCHAR(191) NOT NULL DEFAULT '',
    option_value LONGTEXT NOT NULL,
    autoload VARCHAR(20) NOT NULL DEFAULT 'yes'
);
CREATE UNIQUE INDEX option_name ON options (option_name);
CREATE TABLE term_relationships (
    object_id BIGINT(20) NOT NULL DEFAULT 0,
    term_taxonomy_id BIGINT(20) NOT NULL DEFAULT 0,
    term_order INT(11) NOT NULL DEFAULT 0,
    PRIMARY KEY (object_id, term_taxonomy_id)
);

-- one
INSERT INTO users (user_login, user_email) VALUES ('ida', 'ida@example.org');
INSERT INTO posts (post_author, post_content, post_title) SELECT ID, 'First words', 'Hello' FROM users;
INSERT INTO options (option_name, option_value) VALUES ('siteurl', 'http://a.example') ON CONFLICT (option_name) DO UPDATE SET option_value = excluded.option_value;
-- other
INSERT INTO comments (comment_post_ID, comment_author, comment_content) SELECT ID, 'Bo', 'Well said' FROM posts;
UPDATE posts SET comment_count = comment_count + 1;
INSERT INTO options (option_name, option_value) VALUES ('siteurl', 'http://b.example') ON CONFLICT (option_name) DO UPDATE SET option_value = excluded.option_value;
-- then
SELECT post_title, comment_count, comment_author, option_value FROM posts JOIN comments ON comment_post_ID = posts.ID, options
Hello|1|Bo|http://b.example
