package dev.verdigris.postgres.types;

/// The wire encoding of a type. Types with the same encoding share a constant.
enum WireFormat {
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
