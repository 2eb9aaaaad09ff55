-- relations
SELECT nspname, relname, relkind, relnatts, relchecks, relhasindex, relhastriggers,
    pg_get_userbyid(relowner)
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE nspname !~ '^pg_' AND nspname <> 'information_schema' AND pg_table_is_visible(c.oid)
ORDER BY relkind = 'i', relname;

-- columns
SELECT relname, attnum, attname, format_type(atttypid, atttypmod) AS type, attnotnull,
    pg_get_expr(adbin, adrelid) AS value, attidentity, attgenerated
FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'v') AND attnum > 0
ORDER BY relname, attnum;

-- indexes
SELECT indrelid::regclass AS table, indexrelid::regclass AS index, indisprimary, indisunique,
    indkey, indoption, pg_get_expr(indpred, indrelid) AS condition, pg_get_indexdef(indexrelid)
FROM pg_index ORDER BY indrelid::regclass::text, indexrelid::regclass::text;

-- index columns
SELECT c.relname, ord, pg_get_indexdef(indexrelid, ord + 1, true) AS part
FROM (SELECT indexrelid, unnest(indkey) AS attnum, generate_subscripts(indkey, 1) AS ord
    FROM pg_index) i JOIN pg_class c ON c.oid = indexrelid
ORDER BY relname, ord;

-- constraints
SELECT conrelid::regclass AS table, conname, contype, conkey, confrelid::regclass AS other, confkey,
    confupdtype, confdeltype, i.relname AS index, pg_get_constraintdef(con.oid, true)
FROM pg_constraint con LEFT JOIN pg_class i ON i.oid = conindid
ORDER BY conrelid::regclass::text, conname;

-- key columns
SELECT t.relname, a.attname, (keys).n
FROM (SELECT indrelid, information_schema._pg_expandarray(indkey) AS keys FROM pg_index
    WHERE indisprimary) k
JOIN pg_attribute a ON a.attrelid = indrelid AND a.attnum = (keys).x
JOIN pg_class t ON t.oid = indrelid
ORDER BY 1, 3;

-- triggers and views
SELECT tgrelid::regclass AS table, tgname AS name, tgtype::text AS what,
    pg_get_triggerdef(oid) AS definition FROM pg_trigger
UNION ALL SELECT NULL, viewname, NULL, definition FROM pg_views WHERE schemaname = 'public';

-- names and OIDs
SELECT 'customers'::regclass::oid = c.oid AS same, 'public.customers'::regclass AS plain,
    '"Order Lines"'::regclass AS odd, 'information_schema.tables'::regclass AS elsewhere,
    'pg_class'::regclass::oid AS class, to_regclass('nothing') AS nothing, 'int4'::regtype AS type,
    'text[]'::regtype::oid AS array, 'array_in'::regproc::oid AS function
FROM pg_class c WHERE relname = 'customers';

-- type names
SELECT format_type(1043, 44), format_type(1700, 655366), format_type(1114, 3), format_type(1007, -1),
    format_type(0, NULL), format_type(99999, NULL);

-- session information
SELECT current_database(), current_schema(), current_schemas(true), current_user,
    current_setting('server_version_num')::int / 100 AS version, pg_backend_pid(),
    (SELECT datname FROM pg_database) AS listed, (SELECT rolname FROM pg_roles WHERE rolcanlogin),
    has_table_privilege('customers', 'SELECT'), pg_get_serial_sequence('customers', 'id');

-- sizes
SELECT pg_size_pretty(10239), pg_size_pretty(10240), pg_size_pretty(123456789), pg_size_pretty(NULL);

-- information_schema.tables
SELECT * FROM information_schema.tables WHERE table_schema = 'public' ORDER BY table_name;

-- information_schema.columns
SELECT table_name, column_name, ordinal_position, column_default, is_nullable, data_type,
    character_maximum_length, numeric_precision, numeric_scale, datetime_precision, udt_name,
    is_identity, is_generated, generation_expression
FROM information_schema.columns
WHERE table_catalog = current_database() AND table_schema = current_schema()
ORDER BY table_name, ordinal_position;

-- information_schema, keys
SELECT table_name, constraint_name, constraint_type, column_name, ordinal_position,
    position_in_unique_constraint
FROM information_schema.table_constraints
JOIN information_schema.key_column_usage USING (table_name, constraint_name)
ORDER BY table_name, constraint_name, ordinal_position;

-- information_schema, references
SELECT r.constraint_name, unique_constraint_name, update_rule, delete_rule, table_name, column_name
FROM information_schema.referential_constraints r
JOIN information_schema.constraint_column_usage c ON c.constraint_name = r.constraint_name
ORDER BY 1, column_name;

-- information_schema, checks, triggers and views
SELECT constraint_name AS name, check_clause AS what FROM information_schema.check_constraints
WHERE constraint_name NOT LIKE '%not_null'
UNION ALL SELECT trigger_name, action_timing || ' ' || event_manipulation
FROM information_schema.triggers
UNION ALL SELECT table_name, view_definition FROM information_schema.views
WHERE table_schema = 'public';

-- the catalogs describe themselves
SELECT relname, attname, format_type(atttypid, NULL) FROM pg_attribute
JOIN pg_class c ON c.oid = attrelid WHERE relname = 'pg_namespace' ORDER BY attnum;
