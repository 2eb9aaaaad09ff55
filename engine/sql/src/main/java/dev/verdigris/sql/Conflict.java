package dev.verdigris.sql;

/// The conflict resolution algorithm for a statement that violates a constraint.
public enum Conflict {
  ROLLBACK,
  ABORT,
  FAIL,
  IGNORE,
  REPLACE
}
