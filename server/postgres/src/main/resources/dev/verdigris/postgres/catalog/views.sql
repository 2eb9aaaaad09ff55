-- Fills the relations that are views in PostgreSQL, from the tables that fill.sql has filled. The
-- database name is not stored, because it depends on the session.

INSERT INTO pg_catalog.pg_tables
SELECT nspname, relname, 'pg_database_owner', NULL, relhasindex, 0, relhastriggers, 0
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
WHERE relkind = 'r';

INSERT INTO pg_catalog.pg_views
SELECT nspname, relname, 'pg_database_owner', definition ->> 0
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
LEFT JOIN pg_catalog.__vg_definition d ON d.oid = c.oid AND part = 0
WHERE relkind = 'v';

INSERT INTO pg_catalog.pg_indexes
SELECT nspname, c.relname, i.relname, NULL, definition ->> 0
FROM pg_catalog.pg_index JOIN pg_catalog.pg_class i ON i.oid = indexrelid
JOIN pg_catalog.pg_class c ON c.oid = indrelid
JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
JOIN pg_catalog.__vg_definition d ON d.oid = indexrelid AND part = 0;

INSERT INTO pg_catalog.pg_sequences(schemaname, sequencename, sequenceowner, data_type, start_value,
    min_value, max_value, increment_by, cycle, cache_size)
SELECT nspname, relname, 'pg_database_owner', seqtypid, seqstart, seqmin, seqmax, seqincrement, 0, 1
FROM pg_catalog.pg_sequence JOIN pg_catalog.pg_class c ON c.oid = seqrelid
JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace;

INSERT INTO information_schema.sequences(sequence_schema, sequence_name, data_type,
    numeric_precision, numeric_precision_radix, numeric_scale, start_value, minimum_value,
    maximum_value, increment, cycle_option)
SELECT nspname, s.name, y.name, typlen * 8, 2, 0, seqstart, seqmin, seqmax, seqincrement, 'NO'
FROM sequence s JOIN pg_catalog.pg_sequence ON seqrelid = s.oid
JOIN pg_catalog.pg_namespace n ON n.oid = s.namespace JOIN type_ y ON y.oid = s.type
JOIN pg_catalog.pg_type t ON t.oid = s.type
WHERE dependency IS NOT 'i';

INSERT INTO pg_catalog.pg_stat_user_tables(relid, schemaname, relname, seq_scan, seq_tup_read,
    idx_scan, idx_tup_fetch, n_tup_ins, n_tup_upd, n_tup_del, n_tup_hot_upd, n_live_tup,
    n_dead_tup, n_mod_since_analyze, n_ins_since_vacuum, vacuum_count, autovacuum_count,
    analyze_count, autoanalyze_count)
SELECT oid, 'public', relname, 0, 0, 0, 0, 0, 0, 0, 0, max(reltuples, 0), 0, 0, 0, 0, 0, 0, 0
FROM pg_catalog.pg_class WHERE relkind = 'r' AND relnamespace = 2200;
INSERT INTO pg_catalog.pg_stat_all_tables SELECT * FROM pg_catalog.pg_stat_user_tables;

INSERT INTO pg_catalog.pg_statio_user_tables(relid, schemaname, relname, heap_blks_read,
    heap_blks_hit, idx_blks_read, idx_blks_hit)
SELECT relid, schemaname, relname, 0, 0, 0, 0 FROM pg_catalog.pg_stat_user_tables;
INSERT INTO pg_catalog.pg_statio_all_tables SELECT * FROM pg_catalog.pg_statio_user_tables;

INSERT INTO information_schema.schemata(schema_name, schema_owner)
SELECT nspname, 'pg_database_owner' FROM pg_catalog.pg_namespace;

INSERT INTO information_schema.enabled_roles SELECT 'pg_database_owner';

INSERT INTO information_schema.character_sets(character_set_name, character_repertoire, form_of_use)
VALUES ('UTF8', 'UCS', 'UTF8');

INSERT INTO information_schema.tables(table_schema, table_name, table_type, is_insertable_into,
    is_typed)
SELECT nspname, relname, iif(relkind = 'r', 'BASE TABLE', 'VIEW'), iif(relkind = 'r', 'YES', 'NO'),
    'NO'
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
WHERE relkind IN ('r', 'v');

INSERT INTO information_schema.columns(table_schema, table_name, column_name, ordinal_position,
    column_default, is_nullable, data_type, character_maximum_length, character_octet_length,
    numeric_precision, numeric_precision_radix, numeric_scale, datetime_precision, udt_schema,
    udt_name, dtd_identifier, is_self_referencing, is_identity, identity_generation, identity_start,
    identity_increment, identity_maximum, identity_minimum, identity_cycle, is_generated,
    generation_expression, is_updatable)
SELECT nspname, relname, attname, attnum, iif(attgenerated = '', adbin ->> 0, NULL),
    iif(attnotnull, 'NO', 'YES'),
    iif(typcategory = 'A' AND typlen = -1, 'ARRAY', coalesce(y.name, 'USER-DEFINED')),
    iif(typname IN ('bpchar', 'varchar') AND atttypmod > 0, atttypmod - 4, NULL),
    CASE WHEN typname NOT IN ('text', 'bpchar', 'varchar') THEN NULL
        WHEN atttypmod < 0 THEN 1073741824 ELSE 4 * (atttypmod - 4) END,
    CASE typname WHEN 'int2' THEN 16 WHEN 'int4' THEN 32 WHEN 'int8' THEN 64 WHEN 'float4' THEN 24
        WHEN 'float8' THEN 53 WHEN 'numeric' THEN iif(atttypmod < 0, NULL, atttypmod - 4 >> 16) END,
    CASE WHEN typname IN ('int2', 'int4', 'int8', 'float4', 'float8') THEN 2
        WHEN typname = 'numeric' THEN 10 END,
    CASE WHEN typname IN ('int2', 'int4', 'int8') THEN 0
        WHEN typname = 'numeric' AND atttypmod > 0 THEN atttypmod - 4 & 65535 END,
    CASE WHEN typname = 'date' THEN 0
        WHEN typname IN ('time', 'timetz', 'timestamp', 'timestamptz', 'interval')
            THEN iif(atttypmod < 0, 6, atttypmod) END,
    (SELECT nspname FROM pg_catalog.pg_namespace WHERE oid = typnamespace),
    typname, attnum, 'NO', iif(attidentity = '', 'NO', 'YES'),
    CASE attidentity WHEN 'a' THEN 'ALWAYS' WHEN 'd' THEN 'BY DEFAULT' END,
    seqstart, seqincrement, seqmax, seqmin, 'NO',
    iif(attgenerated = '', 'NEVER', 'ALWAYS'),
    iif(attgenerated = '', NULL, adbin ->> 0), iif(relkind = 'r', 'YES', 'NO')
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
LEFT JOIN type_ y ON y.oid = atttypid
LEFT JOIN pg_catalog.pg_attrdef ON adrelid = attrelid AND adnum = attnum
LEFT JOIN sequence s ON s.relation = attrelid AND s.number = attnum AND dependency = 'i'
LEFT JOIN pg_catalog.pg_sequence ON seqrelid = s.oid
WHERE relkind IN ('r', 'v');

INSERT INTO information_schema.views(table_schema, table_name, view_definition, check_option,
    is_updatable, is_insertable_into, is_trigger_updatable, is_trigger_deletable,
    is_trigger_insertable_into)
SELECT schemaname, viewname, definition, 'NONE', 'NO', 'NO',
    iif(EXISTS (SELECT 1 FROM pg_catalog.pg_trigger WHERE tgrelid = oid AND tgtype = 81), 'YES',
        'NO'),
    iif(EXISTS (SELECT 1 FROM pg_catalog.pg_trigger WHERE tgrelid = oid AND tgtype = 73), 'YES',
        'NO'),
    iif(EXISTS (SELECT 1 FROM pg_catalog.pg_trigger WHERE tgrelid = oid AND tgtype = 69), 'YES',
        'NO')
FROM pg_catalog.pg_views JOIN pg_catalog.pg_class ON relname = viewname AND relkind = 'v';

CREATE TABLE constraint_in_schema AS SELECT c.*, nspname
FROM pg_catalog.pg_constraint c JOIN pg_catalog.pg_namespace n ON n.oid = connamespace;

INSERT INTO information_schema.table_constraints(constraint_schema, constraint_name, table_schema,
    table_name, constraint_type, is_deferrable, initially_deferred, enforced)
SELECT nspname, conname, nspname, relname, CASE contype WHEN 'c' THEN 'CHECK'
        WHEN 'f' THEN 'FOREIGN KEY' WHEN 'p' THEN 'PRIMARY KEY' ELSE 'UNIQUE' END,
    iif(condeferrable, 'YES', 'NO'), iif(condeferred, 'YES', 'NO'), 'YES'
FROM constraint_in_schema JOIN pg_catalog.pg_class c ON c.oid = conrelid
UNION ALL
SELECT nspname, relnamespace || '_' || c.oid || '_' || attnum || '_not_null', nspname, relname, 'CHECK', 'NO',
    'NO', 'YES'
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_attribute ON attrelid = c.oid
JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
WHERE attnotnull AND relkind = 'r' AND relnamespace NOT IN (11, 12606);

INSERT INTO information_schema.check_constraints(constraint_schema, constraint_name, check_clause)
SELECT nspname, conname, '(' || (conbin ->> 0) || ')' FROM constraint_in_schema WHERE contype = 'c'
UNION ALL
SELECT nspname, relnamespace || '_' || c.oid || '_' || attnum || '_not_null', attname || ' IS NOT NULL'
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_attribute ON attrelid = c.oid
JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
WHERE attnotnull AND relkind = 'r' AND relnamespace NOT IN (11, 12606);

INSERT INTO information_schema.key_column_usage(constraint_schema, constraint_name, table_schema,
    table_name, column_name, ordinal_position, position_in_unique_constraint)
SELECT nspname, conname, nspname, relname, attname, k.key + 1,
    iif(contype = 'f', (SELECT i.key + 1 FROM pg_catalog.pg_index, json_each(indkey) i
        WHERE indexrelid = conindid AND i.value = json_extract(confkey, '$[' || k.key || ']')),
        NULL)
FROM constraint_in_schema JOIN json_each(conkey) k JOIN pg_catalog.pg_class c ON c.oid = conrelid
JOIN pg_catalog.pg_attribute ON attrelid = conrelid AND attnum = k.value
WHERE contype <> 'c';

INSERT INTO information_schema.constraint_column_usage(table_schema, table_name, column_name,
    constraint_schema, constraint_name)
SELECT nspname, relname, attname, nspname, conname
FROM constraint_in_schema JOIN json_each(iif(contype = 'f', confkey, conkey)) k
JOIN pg_catalog.pg_class c ON c.oid = iif(contype = 'f', confrelid, conrelid)
JOIN pg_catalog.pg_attribute ON attrelid = c.oid AND attnum = k.value;

INSERT INTO information_schema.constraint_table_usage(table_schema, table_name, constraint_schema,
    constraint_name)
SELECT nspname, relname, nspname, conname FROM constraint_in_schema
JOIN pg_catalog.pg_class c ON c.oid = iif(contype = 'f', confrelid, conrelid)
WHERE contype <> 'c';

INSERT INTO information_schema.referential_constraints(constraint_schema, constraint_name,
    unique_constraint_schema, unique_constraint_name, match_option, update_rule, delete_rule)
WITH rule(letter, name) AS (VALUES ('a', 'NO ACTION'), ('r', 'RESTRICT'), ('c', 'CASCADE'),
    ('n', 'SET NULL'), ('d', 'SET DEFAULT'))
SELECT f.nspname, f.conname, u.nspname, u.conname, 'NONE',
    (SELECT name FROM rule WHERE letter = f.confupdtype),
    (SELECT name FROM rule WHERE letter = f.confdeltype)
FROM constraint_in_schema f LEFT JOIN constraint_in_schema u
    ON u.conindid = f.conindid AND u.contype IN ('p', 'u')
WHERE f.contype = 'f';

INSERT INTO information_schema.triggers(trigger_schema, trigger_name, event_manipulation,
    event_object_schema, event_object_table, action_order, action_condition, action_statement,
    action_orientation, action_timing)
SELECT 'public', tgname,
    CASE WHEN tgtype & 4 THEN 'INSERT' WHEN tgtype & 8 THEN 'DELETE' ELSE 'UPDATE' END,
    'public', relname, rank() OVER (PARTITION BY tgrelid, tgtype ORDER BY tgname), tgqual,
    definition ->> 0, 'ROW',
    CASE WHEN tgtype & 2 THEN 'BEFORE' WHEN tgtype & 64 THEN 'INSTEAD OF' ELSE 'AFTER' END
FROM pg_catalog.pg_trigger t JOIN pg_catalog.pg_class c ON c.oid = tgrelid
JOIN pg_catalog.__vg_definition d ON d.oid = t.oid AND part = 0;
