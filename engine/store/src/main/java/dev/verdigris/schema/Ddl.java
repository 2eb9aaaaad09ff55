package dev.verdigris.schema;

/// What statements of clients that change tables do.
public enum Ddl {
  /// They change the tables of all nodes. Those of schema files stay as the files say.
  CLUSTER,
  /// They make tables on this node only, and leave replicated ones as they are.
  LOCAL,
  /// Nothing: they are refused.
  REFUSE
}
