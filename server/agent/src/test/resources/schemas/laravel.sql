-- The initial schema of a new Laravel application.
create table "users" ("id" integer primary key autoincrement not null, "name" varchar not null, "email" varchar not null, "email_verified_at" datetime, "password" varchar not null, "remember_token" varchar, "created_at" datetime, "updated_at" datetime);
create unique index "users_email_unique" on "users" ("email");
create table "password_reset_tokens" ("email" varchar not null, "token" varchar not null, "created_at" datetime, primary key ("email"));
create table "sessions" ("id" varchar not null, "user_id" integer, "ip_address" varchar, "user_agent" text, "payload" text not null, "last_activity" integer not null, primary key ("id"));
create index "sessions_user_id_index" on "sessions" ("user_id");
create table "cache" ("key" varchar not null, "value" text not null, "expiration" integer not null, primary key ("key"));
create table "jobs" ("id" integer primary key autoincrement not null, "queue" varchar not null, "payload" text not null, "attempts" integer not null, "reserved_at" integer, "available_at" integer not null, "created_at" integer not null);
create table "failed_jobs" ("id" integer primary key autoincrement not null, "uuid" varchar not null, "connection" text not null, "queue" text not null, "payload" text not null, "exception" text not null, "failed_at" datetime not null default CURRENT_TIMESTAMP);
create unique index "failed_jobs_uuid_unique" on "failed_jobs" ("uuid");

-- one
insert into "users" ("name", "email", "password") values ('Ida', 'ida@example.org', 'x');
insert into "cache" values ('k', 'old', 5) on conflict ("key") do update set "value" = excluded."value";
insert into "failed_jobs" ("uuid", "connection", "queue", "payload", "exception") values ('u', 'c', 'q', 'p', 'e');
-- other
insert into "sessions" ("id", "user_id", "payload", "last_activity") select 's', "id", '', 7 from "users";
insert into "cache" values ('k', 'new', 6) on conflict ("key") do update set "value" = excluded."value";
-- then
select name, value, failed_at > '2026' from users join sessions on user_id = users.id, cache, failed_jobs
Ida|new|1
