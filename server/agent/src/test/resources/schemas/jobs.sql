-- A queue of jobs, with the tables of Rails' Solid Queue.
CREATE TABLE solid_queue_jobs (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, queue_name varchar NOT NULL, class_name varchar NOT NULL, arguments text, priority integer DEFAULT 0 NOT NULL, scheduled_at datetime(6), finished_at datetime(6), concurrency_key varchar, created_at datetime(6) NOT NULL);
CREATE INDEX index_solid_queue_jobs_for_filtering ON solid_queue_jobs (queue_name, finished_at);
CREATE TABLE solid_queue_processes (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, kind varchar NOT NULL, last_heartbeat_at datetime(6) NOT NULL, supervisor_id bigint, pid integer NOT NULL, hostname varchar, name varchar NOT NULL);
CREATE UNIQUE INDEX index_solid_queue_processes_on_name ON solid_queue_processes (name, supervisor_id);
CREATE TABLE solid_queue_ready_executions (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, job_id bigint NOT NULL, queue_name varchar NOT NULL, priority integer DEFAULT 0 NOT NULL, created_at datetime(6) NOT NULL, CONSTRAINT fk_ready FOREIGN KEY (job_id) REFERENCES solid_queue_jobs (id) ON DELETE CASCADE);
CREATE UNIQUE INDEX index_solid_queue_ready_executions_on_job_id ON solid_queue_ready_executions (job_id);
CREATE TABLE solid_queue_claimed_executions (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, job_id bigint NOT NULL, process_id bigint, created_at datetime(6) NOT NULL, CONSTRAINT fk_claimed FOREIGN KEY (job_id) REFERENCES solid_queue_jobs (id) ON DELETE CASCADE);
CREATE UNIQUE INDEX index_solid_queue_claimed_executions_on_job_id ON solid_queue_claimed_executions (job_id);
CREATE TABLE solid_queue_semaphores (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, "key" varchar NOT NULL, value integer DEFAULT 1 NOT NULL, expires_at datetime(6) NOT NULL);
CREATE UNIQUE INDEX index_solid_queue_semaphores_on_key ON solid_queue_semaphores ("key");

-- one
INSERT INTO solid_queue_jobs (queue_name, class_name, arguments, created_at) VALUES ('mail', 'Welcome', '[1]', '2026-01-02'), ('mail', 'Goodbye', '[2]', '2026-01-03');
INSERT INTO solid_queue_ready_executions (job_id, queue_name, created_at) SELECT id, queue_name, created_at FROM solid_queue_jobs;
-- other
INSERT INTO solid_queue_claimed_executions (job_id, created_at) SELECT job_id, created_at FROM solid_queue_ready_executions ORDER BY priority, created_at LIMIT 1;
DELETE FROM solid_queue_ready_executions WHERE job_id IN (SELECT job_id FROM solid_queue_claimed_executions);
-- one
DELETE FROM solid_queue_jobs WHERE class_name = 'Welcome';
-- then
SELECT (SELECT count(*) FROM solid_queue_claimed_executions), count(*), class_name FROM solid_queue_ready_executions r JOIN solid_queue_jobs j ON j.id = r.job_id
0|1|Goodbye
