-- Asks a PostgreSQL 14 what its catalogs look like, and what in them is the same everywhere:
--
--     psql -XqAt -F '	' -P 'null=\N' -f build/postgres-facts.sql \
--         > server/postgres/src/main/resources/dev/verdigris/postgres/catalog/facts.tsv
--
-- A line that begins with = is a relation: its schema, name, number, kind, the places of its key,
-- and its columns with their types, with a ? if they may be null. Its rows follow, with arrays as
-- JSON. Types that a column only names for checks are given as what they are based on.
SET search_path = pg_catalog;

CREATE TEMP VIEW relation AS
SELECT c.oid, relname, '=' || nspname || '.' || relname AS heading, concat_ws(' ', c.oid, relkind,
    coalesce((SELECT array_to_string(conkey, ',') FROM pg_constraint
        WHERE conrelid = c.oid AND contype = 'p'), '-'),
    (SELECT string_agg(attname || ':' || replace(base.typname, '_pg_statistic', '_text')
            || CASE WHEN attnotnull THEN '' ELSE '?' END, ' ' ORDER BY attnum)
        FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid
        JOIN pg_type base ON base.oid = coalesce(nullif(t.typbasetype, 0), t.oid)
        WHERE attrelid = c.oid AND attnum > 0)) AS shape
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE nspname IN ('pg_catalog', 'information_schema') AND relkind IN ('r', 'v');

-- Types that the endpoint speaks, those of columns of catalogs, and what functions are declared by.
CREATE TEMP VIEW spoken AS
WITH plain AS (
    SELECT t.* FROM pg_type t WHERE typname IN ('bool', 'bytea', 'char', 'name', 'int8', 'int2',
        'int2vector', 'int4', 'regproc', 'text', 'oid', 'tid', 'xid', 'cid', 'oidvector', 'json',
        'xml', 'pg_node_tree', 'cidr', 'float4', 'float8', 'unknown', 'macaddr', 'inet', 'aclitem',
        'bpchar', 'varchar', 'date', 'time', 'timestamp', 'timestamptz', 'interval', 'timetz',
        'numeric', 'regclass', 'regtype', 'regnamespace', 'regrole', 'uuid', 'jsonb', 'pg_lsn',
        'pg_ndistinct', 'pg_dependencies', 'pg_mcv_list', 'void', 'record', 'any', 'anyarray',
        'anyelement', 'cstring', 'internal', 'trigger', 'index_am_handler', 'table_am_handler')
        AND typnamespace = 'pg_catalog'::regnamespace)
SELECT * FROM plain UNION ALL
SELECT t.* FROM pg_type t WHERE oid IN (SELECT typarray FROM plain);

\set heading 'SELECT heading, shape FROM relation WHERE relname'

:heading = 'pg_type';
SELECT oid, typname, typnamespace, typowner, typlen, typbyval::int, typtype, typcategory,
    typispreferred::int, typisdefined::int, typdelim, typrelid, typsubscript::oid, typelem,
    typarray, typinput::oid, typoutput::oid, typreceive::oid, typsend::oid, typmodin::oid,
    typmodout::oid, typanalyze::oid, typalign, typstorage, typnotnull::int, typbasetype, typtypmod,
    typndims, typcollation, typdefaultbin, typdefault, typacl
FROM spoken ORDER BY oid;

-- Functions that there are here too, in the forms that take what is spoken, and those that types
-- and access methods name.
:heading = 'pg_proc';
SELECT oid, proname, pronamespace, proowner, prolang, procost, prorows, provariadic,
    prosupport::oid, prokind, prosecdef::int, proleakproof::int, proisstrict::int, proretset::int,
    provolatile, proparallel, pronargs, pronargdefaults, prorettype, to_json(proargtypes::int[]),
    to_json(proallargtypes::int[]), to_json(proargmodes), to_json(proargnames), NULL, NULL, prosrc, NULL,
    NULL, NULL, NULL
FROM pg_proc
WHERE pronamespace = 'pg_catalog'::regnamespace AND (proname = ANY (regexp_split_to_array(trim('
    abs age array_agg array_cat array_position array_prepend array_remove array_to_string ascii
    avg bool_and bool_or btrim cardinality ceil ceiling char_length character_length chr
    clock_timestamp col_description concat concat_ws count cume_dist current_database
    current_schema current_schemas current_setting current_user date_part date_trunc decode
    dense_rank encode every exp extract first_value floor format format_type gen_random_uuid
    generate_series generate_subscripts getdatabaseencoding has_any_column_privilege
    has_column_privilege has_database_privilege has_foreign_data_wrapper_privilege
    has_function_privilege has_language_privilege has_schema_privilege has_sequence_privilege
    has_server_privilege has_table_privilege has_tablespace_privilege has_type_privilege
    inet_client_addr inet_client_port inet_server_addr inet_server_port initcap json_agg
    json_array_elements json_array_length json_build_array json_build_object json_object
    json_object_agg json_typeof jsonb_agg jsonb_array_elements jsonb_array_length
    jsonb_build_array jsonb_build_object jsonb_object_agg jsonb_pretty jsonb_typeof lag
    last_value lead left length ln log lower lpad ltrim make_date max md5 min mod now nth_value
    ntile obj_description octet_length overlay parse_ident percent_rank pg_advisory_unlock_all
    pg_backend_pid pg_char_to_encoding pg_collation_is_visible pg_conf_load_time
    pg_conversion_is_visible pg_current_xact_id_if_assigned pg_database_size pg_encoding_to_char
    pg_function_is_visible pg_get_constraintdef pg_get_expr pg_get_function_arguments
    pg_get_function_identity_arguments pg_get_function_result pg_get_functiondef pg_get_indexdef
    pg_get_partition_constraintdef pg_get_partkeydef pg_get_ruledef pg_get_serial_sequence
    pg_get_statisticsobjdef pg_get_statisticsobjdef_columns pg_get_triggerdef pg_get_userbyid
    pg_get_viewdef pg_has_role pg_indexes_size pg_is_in_recovery pg_is_other_temp_schema
    pg_my_temp_schema pg_opclass_is_visible pg_operator_is_visible pg_opfamily_is_visible
    pg_postmaster_start_time pg_relation_is_publishable pg_relation_is_updatable
    pg_relation_size pg_size_pretty pg_stat_get_numscans pg_statistics_obj_is_visible
    pg_table_is_visible pg_table_size pg_tablespace_location pg_total_relation_size
    pg_ts_config_is_visible pg_ts_dict_is_visible pg_ts_parser_is_visible
    pg_ts_template_is_visible pg_type_is_visible pg_typeof position pow power quote_ident
    quote_literal quote_nullable random rank regexp_match regexp_matches regexp_replace
    regexp_split_to_array regexp_split_to_table repeat replace reverse right round row_number
    rpad rtrim session_user set_config sha256 shobj_description sign split_part sqrt starts_with
    statement_timestamp string_agg string_to_array strpos substr substring sum to_char to_date
    to_hex to_json to_jsonb to_number to_regclass to_regnamespace to_regproc to_regrole
    to_regtype to_timestamp transaction_timestamp translate trunc txid_current
    txid_current_if_assigned unnest upper version
'), '\s+')) AND NOT EXISTS (SELECT FROM unnest(proargtypes || prorettype) argument
        WHERE argument NOT IN (SELECT oid FROM spoken))
    OR oid IN (SELECT unnest(ARRAY[typinput, typoutput, typreceive, typsend, typsubscript])
        FROM spoken)
    OR proname IN ('bthandler', 'heap_tableam_handler'))
ORDER BY oid;

:heading = 'pg_am';
SELECT oid, amname, amhandler::oid, amtype FROM pg_am WHERE amname IN ('heap', 'btree')
ORDER BY oid;

:heading = 'pg_opfamily';
SELECT oid, opfmethod, opfname, opfnamespace, opfowner FROM pg_opfamily WHERE oid IN
    (SELECT opcfamily FROM pg_opclass WHERE opcmethod = 403 AND opcdefault
        AND opcintype IN (SELECT oid FROM spoken)) ORDER BY oid;

:heading = 'pg_opclass';
SELECT oid, opcmethod, opcname, opcnamespace, opcowner, opcfamily, opcintype, opcdefault::int,
    opckeytype
FROM pg_opclass WHERE opcmethod = 403 AND opcdefault AND opcintype IN (SELECT oid FROM spoken)
ORDER BY oid;

:heading = 'pg_collation';
SELECT oid, collname, collnamespace, collowner, collprovider, collisdeterministic::int,
    collencoding, collcollate, collctype, collversion
FROM pg_collation WHERE collname IN ('default', 'C', 'POSIX') ORDER BY oid;

:heading = 'pg_language';
SELECT oid, lanname, lanowner, lanispl::int, lanpltrusted::int, lanplcallfoid, laninline,
    lanvalidator, lanacl
FROM pg_language WHERE lanname IN ('internal', 'c', 'sql') ORDER BY oid;

:heading = 'pg_tablespace';
SELECT oid, spcname, spcowner, spcacl, spcoptions FROM pg_tablespace ORDER BY oid;

:heading = 'pg_settings';
SELECT name, value, unit, category, short_desc, extra_desc, context, vartype, 'default', min_val,
    max_val, to_json(enumvals), value, value, NULL, NULL, 0
FROM pg_settings JOIN (VALUES ('application_name', ''), ('array_nulls', 'on'),
    ('backslash_quote', 'safe_encoding'), ('bytea_output', 'hex'), ('check_function_bodies', 'on'),
    ('client_encoding', 'UTF8'), ('client_min_messages', 'notice'), ('DateStyle', 'ISO, MDY'),
    ('default_table_access_method', 'heap'), ('default_tablespace', ''),
    ('default_text_search_config', 'pg_catalog.simple'), ('default_transaction_deferrable', 'off'),
    ('default_transaction_isolation', 'serializable'), ('default_transaction_read_only', 'off'),
    ('escape_string_warning', 'on'), ('extra_float_digits', '1'),
    ('idle_in_transaction_session_timeout', '0'), ('idle_session_timeout', '0'),
    ('in_hot_standby', 'off'), ('integer_datetimes', 'on'), ('IntervalStyle', 'postgres'),
    ('jit', 'off'), ('lc_collate', 'C'), ('lc_ctype', 'C'), ('lc_messages', 'C'),
    ('lc_monetary', 'C'), ('lc_numeric', 'C'), ('lc_time', 'C'), ('lock_timeout', '0'),
    ('max_function_args', '100'), ('max_identifier_length', '63'), ('max_index_keys', '32'),
    ('quote_all_identifiers', 'off'), ('row_security', 'on'), ('search_path', '"$user", public'),
    ('server_encoding', 'UTF8'), ('server_version', '14.0'), ('server_version_num', '140000'),
    ('session_replication_role', 'origin'), ('standard_conforming_strings', 'on'),
    ('statement_timeout', '0'), ('synchronous_commit', 'on'), ('temp_tablespaces', ''),
    ('TimeZone', 'UTC'), ('transaction_deferrable', 'off'),
    ('transaction_isolation', 'serializable'), ('transaction_read_only', 'off'),
    ('xmlbinary', 'base64'), ('xmloption', 'content')) preset(name, value) USING (name)
ORDER BY lower(name);

-- Not a relation there, but what the function of this name gives.
SELECT '=.pg_get_keywords', '0 f - word:text catcode:char barelabel:bool catdesc:text'
    || ' baredesc:text';
SELECT word, catcode, barelabel::int, catdesc, baredesc FROM pg_get_keywords() ORDER BY word;

SELECT heading, shape FROM relation WHERE relname NOT IN ('pg_type', 'pg_proc', 'pg_am',
    'pg_opfamily', 'pg_opclass', 'pg_collation', 'pg_language', 'pg_tablespace', 'pg_settings')
ORDER BY heading;
