package dev.verdigris.schema;

/// Determines how a node handles DDL statements from clients. The names are the values of `db.ddl`.
public enum Ddl {
  /// DDL changes the tables on all nodes. Tables defined in schema files cannot be changed this
  /// way.
  CLUSTER,
  /// DDL creates local tables only, and cannot change replicated ones.
  LOCAL,
  /// DDL is rejected.
  REFUSE
}
