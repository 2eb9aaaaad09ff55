-- Fills the catalogs from the tables of Staging. Omitted columns get the default for
-- their type: 0, false, '', or NULL where PostgreSQL allows it.

INSERT INTO pg_catalog.pg_namespace(oid, nspname, nspowner) VALUES
    (11, 'pg_catalog', 10), (2200, 'public', 10), (12606, 'information_schema', 10);

INSERT INTO pg_catalog.pg_database(oid, datdba, encoding, datcollate, datctype, datallowconn,
    datconnlimit, dattablespace)
VALUES (16383, 10, 6, 'C', 'C', 1, -1, 1663);

-- Two roles: the owner of all objects, and the session's user.
INSERT INTO pg_catalog.pg_authid(oid, rolinherit, rolcanlogin, rolconnlimit) VALUES
    (10, 1, 0, -1), (16382, 1, 1, -1);
INSERT INTO pg_catalog.pg_roles(oid, rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin,
    rolreplication, rolconnlimit, rolpassword, rolbypassrls)
SELECT oid, 0, 1, 0, 0, rolcanlogin, 0, -1, '********', 0 FROM pg_catalog.pg_authid;
INSERT INTO pg_catalog.pg_user(usesysid, usecreatedb, usesuper, userepl, usebypassrls, passwd)
SELECT oid, 0, 0, 0, 0, '********' FROM pg_catalog.pg_authid WHERE rolcanlogin;

-- PostgreSQL enforces foreign keys with triggers on both tables, and psql looks up foreign keys
-- only for tables that have triggers.
INSERT INTO pg_catalog.pg_class(oid, relname, relnamespace, relowner, relam, relfilenode, reltuples,
    relhasindex, relpersistence, relkind, relnatts, relchecks, relhasrules, relhastriggers,
    relispopulated, relreplident)
SELECT oid, name, namespace, 10, iif(kind = 'r', 2, 0), iif(kind = 'r', oid, 0), tuples,
    EXISTS (SELECT 1 FROM key WHERE relation = r.oid), 'p', kind,
    (SELECT count(*) FROM attribute WHERE relation = r.oid),
    (SELECT count(*) FROM constraint_ WHERE relation = r.oid AND kind = 'c'), kind = 'v',
    EXISTS (SELECT 1 FROM trigger_ WHERE relation = r.oid)
        OR EXISTS (SELECT 1 FROM constraint_ WHERE relation = r.oid AND kind = 'f')
        OR EXISTS (SELECT 1 FROM reference WHERE target = r.oid), 1, iif(kind = 'r', 'd', 'n')
FROM relation r;

INSERT INTO pg_catalog.pg_class(oid, relname, relnamespace, relowner, relam, relfilenode,
    relpersistence, relkind, relnatts, relispopulated, relreplident)
SELECT oid, name, 2200, 10, 403, oid, 'p', 'i', json_array_length(columns), 1, 'n' FROM key;

-- Supports the case-insensitive lookup of 'users'::regclass.
CREATE INDEX pg_catalog.pg_class_relname ON pg_class(relname COLLATE NOCASE);

INSERT INTO pg_catalog.pg_attribute(attrelid, attname, atttypid, attstattarget, attlen, attnum,
    attndims, attcacheoff, atttypmod, attbyval, attalign, attstorage, attnotnull, atthasdef,
    attidentity, attgenerated, attislocal, attcollation)
SELECT a.relation, a.name, a.type, -1, t.typlen, a.number, t.typcategory = 'A', -1, a.modifier,
    t.typbyval, t.typalign, t.typstorage, a.required, a.value IS NOT NULL,
    iif(EXISTS (SELECT 1 FROM key k WHERE k.relation = a.relation AND k.is_table
        AND k.columns = '[' || a.number || ']'), 'd', ''),
    a.generated, 1, t.typcollation
FROM attribute a JOIN pg_catalog.pg_type t ON t.oid = a.type;

INSERT INTO pg_catalog.pg_attribute(attrelid, attname, atttypid, attstattarget, attlen, attnum,
    attcacheoff, atttypmod, attbyval, attalign, attstorage, attislocal, attcollation)
SELECT k.oid, coalesce(a.name, 'expr'), t.oid, -1, t.typlen, c.key + 1, -1, coalesce(a.modifier, -1),
    t.typbyval, t.typalign, t.typstorage, 1, t.typcollation
FROM key k JOIN json_each(k.columns) c
LEFT JOIN attribute a ON a.relation = k.relation AND a.number = c.value
JOIN pg_catalog.pg_type t ON t.oid = coalesce(a.type, 25);

-- A table that generates its keys is listed as its own sequence.
INSERT INTO pg_catalog.pg_sequence
SELECT attrelid, atttypid, 1, 1, 9223372036854775807, 1, 1, 0
FROM pg_catalog.pg_attribute WHERE attidentity <> '';

INSERT INTO pg_catalog.pg_attrdef(oid, adrelid, adnum, adbin)
SELECT 1 + row_number() OVER (ORDER BY relation, number), relation, number, value
FROM attribute WHERE value IS NOT NULL;

INSERT INTO pg_catalog.pg_index(indexrelid, indrelid, indnatts, indnkeyatts, indisunique,
    indisprimary, indimmediate, indisvalid, indisready, indislive, indkey, indcollation, indclass,
    indoption, indexprs, indpred)
SELECT k.oid, k.relation, count(*), count(*), k.is_unique, k.is_primary, 1, 1, 1, 1, k.columns,
    json_group_array(coalesce(t.typcollation, 100) ORDER BY c.key),
    json_group_array(coalesce(o.oid, 3126) ORDER BY c.key),
    k.options, k.expressions, k.predicate
FROM key k JOIN json_each(k.columns) c
LEFT JOIN attribute a ON a.relation = k.relation AND a.number = c.value
LEFT JOIN pg_catalog.pg_type t ON t.oid = a.type
LEFT JOIN pg_catalog.pg_opclass o ON o.opcintype = a.type
GROUP BY k.oid;

INSERT INTO pg_catalog.pg_constraint(oid, conname, connamespace, contype, condeferrable,
    condeferred, convalidated, conrelid, conindid, confrelid, confupdtype, confdeltype,
    confmatchtype, conislocal, connoinherit, conkey, confkey, conbin)
SELECT c.oid, name, 2200, kind, coalesce(may_wait, 0), coalesce(waits, 0), 1, relation,
    coalesce(key, (SELECT oid FROM key k WHERE k.relation = r.target AND k.is_unique
        AND k.sorted = r.sorted ORDER BY k.is_primary DESC LIMIT 1), 0),
    coalesce(target, 0), coalesce(on_update, ' '), coalesce(on_delete, ' '),
    iif(kind = 'f', 's', ' '), 1, kind <> 'c', c.columns, r.columns, expression
FROM constraint_ c LEFT JOIN reference r ON r.constraint_ = c.oid;

INSERT INTO pg_catalog.pg_trigger(oid, tgrelid, tgname, tgtype, tgenabled, tgqual)
SELECT oid, relation, name, type, 'O', condition FROM trigger_;

INSERT INTO pg_catalog.__vg_definition(oid, part, definition)
SELECT oid, 0, definition FROM relation WHERE definition IS NOT NULL
UNION ALL SELECT oid, 0, definition FROM key
UNION ALL SELECT oid, 0, definition FROM constraint_
UNION ALL SELECT oid, 0, definition FROM trigger_
UNION ALL SELECT oid, number, definition FROM part;
