-- Definitions and expressions are JSON arrays with one element per Style.
--
-- Fills the catalogs from the tables of Staging. Omitted columns get the default for
-- their type: 0, false, '', or NULL where PostgreSQL allows it.

INSERT INTO pg_catalog.pg_namespace(oid, nspname, nspowner) VALUES
    (11, 'pg_catalog', 6171), (2200, 'public', 6171), (12606, 'information_schema', 6171);
INSERT INTO pg_catalog.pg_namespace(oid, nspname, nspowner) SELECT oid, name, 6171 FROM namespace;

-- pg_dump omits the schema public if it has the privileges and the comment of a new database.
UPDATE pg_catalog.pg_namespace
SET nspacl = '["pg_database_owner=UC/pg_database_owner","=U/pg_database_owner"]' WHERE oid = 2200;
INSERT INTO pg_catalog.pg_description VALUES (2200, 2615, 0, 'standard public schema');

INSERT INTO pg_catalog.pg_type(oid, typname, typnamespace, typowner, typlen, typbyval, typtype,
    typcategory, typisdefined, typdelim, typelem, typarray, typinput, typoutput, typalign,
    typstorage, typtypmod)
SELECT oid, name, namespace, 6171, 4, 1, 'e', 'E', 1, ',', 0, array, 0, 0, 'i', 'p', -1 FROM enum_
UNION ALL
SELECT array, '_' || name, namespace, 6171, -1, 0, 'b', 'A', 1, ',', oid, 0, 750, 751, 'i', 'x', -1
FROM enum_;
INSERT INTO pg_catalog.pg_enum SELECT oid, type, position, name FROM label;

INSERT INTO pg_catalog.pg_database(oid, datdba, encoding, datcollate, datctype, datallowconn,
    datconnlimit, dattablespace)
VALUES (16383, 6171, 6, 'C', 'C', 1, -1, 1663);

-- Two roles: the owner of all objects, and the session's user.
INSERT INTO pg_catalog.pg_authid(oid, rolinherit, rolcanlogin, rolconnlimit) VALUES
    (6171, 1, 0, -1), (16382, 1, 1, -1);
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
SELECT oid, name, namespace, 6171, iif(kind = 'r', 2, 0), iif(kind = 'r', oid, 0), tuples,
    EXISTS (SELECT 1 FROM key WHERE relation = r.oid), 'p', kind,
    (SELECT count(*) FROM attribute WHERE relation = r.oid),
    (SELECT count(*) FROM constraint_ WHERE relation = r.oid AND kind = 'c'), kind = 'v',
    EXISTS (SELECT 1 FROM trigger_ WHERE relation = r.oid)
        OR EXISTS (SELECT 1 FROM constraint_ WHERE relation = r.oid AND kind = 'f')
        OR EXISTS (SELECT 1 FROM reference WHERE target = r.oid), 1, iif(kind = 'r', 'd', 'n')
FROM relation r;

INSERT INTO pg_catalog.pg_class(oid, relname, relnamespace, relowner, relam, relfilenode,
    relpersistence, relkind, relnatts, relispopulated, relreplident)
SELECT k.oid, k.name, relnamespace, 6171, 403, k.oid, 'p', 'i', json_array_length(columns), 1, 'n'
FROM key k JOIN pg_catalog.pg_class c ON c.oid = k.relation 
UNION ALL SELECT oid, name, namespace, 6171, 0, oid, 'p', 'S', 3, 1, 'n' FROM sequence;

-- Supports the case-insensitive lookup of 'users'::regclass.
CREATE INDEX pg_catalog.pg_class_relname ON pg_class(relname COLLATE NOCASE);

INSERT INTO pg_catalog.pg_attribute(attrelid, attname, atttypid, attstattarget, attlen, attnum,
    attndims, attcacheoff, atttypmod, attbyval, attalign, attstorage, attnotnull, atthasdef,
    attidentity, attgenerated, attislocal, attcollation)
SELECT a.relation, a.name, a.type, -1, t.typlen, a.number, t.typcategory = 'A', -1, a.modifier,
    t.typbyval, t.typalign, t.typstorage, a.required, a.value IS NOT NULL,
    a.identity, a.generated, 1, t.typcollation
FROM attribute a JOIN pg_catalog.pg_type t ON t.oid = a.type;

INSERT INTO pg_catalog.pg_attribute(attrelid, attname, atttypid, attstattarget, attlen, attnum,
    attcacheoff, atttypmod, attbyval, attalign, attstorage, attislocal, attcollation)
SELECT k.oid, coalesce(a.name, 'expr'), t.oid, -1, t.typlen, c.key + 1, -1, coalesce(a.modifier, -1),
    t.typbyval, t.typalign, t.typstorage, 1, t.typcollation
FROM key k JOIN json_each(k.columns) c
LEFT JOIN attribute a ON a.relation = k.relation AND a.number = c.value
JOIN pg_catalog.pg_type t ON t.oid = coalesce(a.type, 25);

INSERT INTO pg_catalog.pg_sequence
SELECT oid, type, 1, increment,
    CASE type WHEN 21 THEN 32767 WHEN 23 THEN 2147483647 ELSE 9223372036854775807 END, 1, 1, 0
FROM sequence;

INSERT INTO pg_catalog.pg_depend
SELECT 1259, oid, 0, 1259, relation, number, dependency FROM sequence WHERE relation IS NOT NULL
UNION ALL -- pg_dump creates a type before the tables that use it
SELECT 1259, relation, number, 1247, type, 0, 'n' FROM attribute WHERE type >= 16384
UNION ALL -- and a view after those that it reads
SELECT 1259, view, 0, 1259, relation, 0, 'n' FROM view_source;

INSERT INTO pg_catalog.pg_attrdef(oid, adrelid, adnum, adbin)
SELECT 1 + row_number() OVER (ORDER BY relation, number), relation, number, value
FROM attribute WHERE value IS NOT NULL;

-- pg_dump sets the default of a serial column only after it has created the sequence.
INSERT INTO pg_catalog.pg_depend
SELECT 2604, d.oid, 0, 1259, s.oid, 0, 'n'
FROM sequence s JOIN pg_catalog.pg_attrdef d ON adrelid = s.relation AND adnum = s.number;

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
SELECT c.oid, name, (SELECT relnamespace FROM pg_catalog.pg_class WHERE oid = relation), kind,
    coalesce(may_wait, 0), coalesce(waits, 0), 1, relation,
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
UNION ALL SELECT oid, 0, last FROM sequence
UNION ALL SELECT oid, 0, definition FROM enum_
UNION ALL SELECT array, 0, (SELECT json_group_array(value || '[]') FROM json_each(definition))
FROM enum_
UNION ALL SELECT oid, number, definition FROM part;
