-- A social network, with the tables of Mastodon.
CREATE TABLE accounts (id bigint NOT NULL PRIMARY KEY, username varchar DEFAULT '' NOT NULL, domain varchar, public_key text DEFAULT '' NOT NULL, display_name varchar DEFAULT '' NOT NULL, created_at timestamp NOT NULL);
CREATE UNIQUE INDEX index_accounts_on_username_and_domain ON accounts (username, domain);
CREATE TABLE statuses (id bigint NOT NULL PRIMARY KEY, text text DEFAULT '' NOT NULL, in_reply_to_id bigint REFERENCES statuses (id) ON DELETE SET NULL, account_id bigint NOT NULL REFERENCES accounts (id) ON DELETE CASCADE, uri varchar UNIQUE, visibility integer DEFAULT 0 NOT NULL, created_at timestamp NOT NULL);
CREATE INDEX index_statuses_account ON statuses (account_id, id DESC);
CREATE TABLE follows (id INTEGER PRIMARY KEY, account_id bigint NOT NULL, target_account_id bigint NOT NULL, FOREIGN KEY (account_id) REFERENCES accounts (id) ON DELETE CASCADE, FOREIGN KEY (target_account_id) REFERENCES accounts (id) ON DELETE CASCADE);
CREATE UNIQUE INDEX index_follows ON follows (account_id, target_account_id);
CREATE TABLE favourites (id INTEGER PRIMARY KEY, account_id bigint NOT NULL REFERENCES accounts (id) ON DELETE CASCADE, status_id bigint NOT NULL REFERENCES statuses (id) ON DELETE CASCADE, UNIQUE (account_id, status_id));

-- one
INSERT INTO accounts (id, username, created_at) VALUES (109, 'ida', '2026-01-02'), (110, 'bo', '2026-01-02');
INSERT INTO statuses (id, text, account_id, created_at) VALUES (1, 'Hello', 109, '2026-01-02');
-- other
INSERT INTO statuses (id, text, in_reply_to_id, account_id, created_at) VALUES (2, 'Hello yourself', 1, 110, '2026-01-03');
INSERT INTO follows (account_id, target_account_id) VALUES (110, 109);
INSERT INTO favourites (account_id, status_id) VALUES (110, 1);
-- one
DELETE FROM accounts WHERE username = 'ida';
-- then
SELECT text, in_reply_to_id, (SELECT count(*) FROM follows), (SELECT count(*) FROM favourites) FROM statuses
Hello yourself|null|0|0
