package dev.verdigris.postgres.types;

/// What values look like on the wire; types that look the same share one.
enum Form {
  BOOL,
  INT2,
  INT4,
  INT8,
  OID,
  FLOAT4,
  FLOAT8,
  NUMERIC,
  TEXT,
  BYTEA,
  TIMESTAMP,
  TIMESTAMPTZ,
  DATE,
  TIME,
  TIMETZ,
  INTERVAL,
  UUID,
  JSON,
  JSONB,
  INET,
  MACADDR,
  ARRAY,
  VECTOR
}
