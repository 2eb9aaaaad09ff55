-- An issue tracker, with the tables of Redmine.
CREATE TABLE projects (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, name varchar DEFAULT '' NOT NULL, identifier varchar, parent_id integer, status integer DEFAULT 1 NOT NULL);
CREATE TABLE issue_statuses (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, name varchar(30) DEFAULT '' NOT NULL, is_closed boolean DEFAULT 0 NOT NULL, position integer);
CREATE TABLE issues (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, project_id integer NOT NULL, subject varchar DEFAULT '' NOT NULL, description text, due_date date, status_id integer NOT NULL, done_ratio integer DEFAULT 0 NOT NULL, lock_version integer DEFAULT 0 NOT NULL, created_on timestamp);
CREATE INDEX issues_project_id ON issues (project_id);
CREATE TABLE journals (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, journalized_id integer DEFAULT 0 NOT NULL, journalized_type varchar(30) DEFAULT '' NOT NULL, notes text, created_on datetime NOT NULL);
CREATE TABLE watchers (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, watchable_type varchar DEFAULT '' NOT NULL, watchable_id integer DEFAULT 0 NOT NULL, user_id integer);
CREATE TABLE custom_fields_projects (custom_field_id integer DEFAULT 0 NOT NULL, project_id integer DEFAULT 0 NOT NULL, PRIMARY KEY (custom_field_id, project_id));

-- one
INSERT INTO projects (name, identifier) VALUES ('Engine', 'engine');
INSERT INTO issue_statuses (name, position) VALUES ('New', 1), ('Closed', 2);
UPDATE issue_statuses SET is_closed = 1 WHERE name = 'Closed';
INSERT INTO issues (project_id, subject, status_id) SELECT p.id, 'It leaks', s.id FROM projects p, issue_statuses s WHERE s.name = 'New';
-- other
UPDATE issues SET status_id = (SELECT id FROM issue_statuses WHERE is_closed), lock_version = lock_version + 1 WHERE lock_version = 0;
INSERT INTO journals (journalized_id, journalized_type, notes, created_on) SELECT id, 'Issue', 'Tightened', '2026-01-02 03:04:05' FROM issues;
-- then
SELECT subject, s.name, lock_version, notes FROM issues i JOIN issue_statuses s ON s.id = status_id JOIN journals ON journalized_id = i.id
It leaks|Closed|1|Tightened
