-- relations
SELECT relname, relkind, relnatts, relchecks, relhasindex, relpersistence, relreplident
FROM pg_class WHERE relnamespace = 'public'::regnamespace ORDER BY relname;

-- columns
SELECT relname, attnum, attname, format_type(atttypid, atttypmod), atttypid::regtype, atttypmod,
    attlen, attndims, attnotnull, atthasdef, attidentity, attgenerated, attcollation
FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND attnum > 0 AND attisdropped = 'f'
ORDER BY relname, attnum;

-- defaults
SELECT relname, adnum, pg_get_expr(adbin, adrelid)
FROM pg_attrdef JOIN pg_class c ON c.oid = adrelid ORDER BY relname, adnum;

-- constraints
SELECT conrelid::regclass, conname, contype, conkey, confkey, confdeltype, condeferred,
    conindid::regclass, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true)
FROM pg_constraint WHERE connamespace = 'public'::regnamespace ORDER BY conname;

-- indexes
SELECT relname, indisunique, indisprimary, indkey, indoption, pg_get_indexdef(indexrelid),
    pg_get_expr(indpred, indrelid)
FROM pg_index JOIN pg_class c ON c.oid = indexrelid
WHERE relnamespace = 'public'::regnamespace ORDER BY relname;

-- sequences
SELECT relname, seqtypid::regtype, seqstart, seqincrement, seqmin, seqmax, deptype,
    refobjid::regclass, refobjsubid
FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid
JOIN pg_depend ON objid = c.oid AND refclassid = 'pg_class'::regclass ORDER BY relname;
SELECT sequence_name, data_type, start_value, increment, maximum_value
FROM information_schema.sequences ORDER BY 1;
SELECT pg_get_serial_sequence('"Order"', 'id'), pg_get_serial_sequence('country', 'id');

-- enums
SELECT typname, t.oid::regtype, typtype, typcategory, typarray::regtype, enumsortorder, enumlabel
FROM pg_type t JOIN pg_enum ON enumtypid = t.oid ORDER BY typname, enumsortorder;

-- types
SELECT oid, typname, typinput, typoutput, typelem::regtype, typlen, typbyval, typcategory
FROM pg_type WHERE typname IN ('bool', 'int4', '_varchar', 'numeric', 'jsonb') ORDER BY oid;

-- information-schema
SELECT table_name, column_name, column_default, is_nullable, data_type, character_maximum_length,
    numeric_precision, numeric_scale, datetime_precision, udt_schema, udt_name, is_identity,
    identity_generation, identity_maximum, is_generated, generation_expression
FROM information_schema.columns WHERE table_schema = 'public' ORDER BY 1, ordinal_position;
SELECT constraint_name, table_name, column_name, ordinal_position, position_in_unique_constraint
FROM information_schema.key_column_usage WHERE table_schema = 'public' ORDER BY 1, 4;
