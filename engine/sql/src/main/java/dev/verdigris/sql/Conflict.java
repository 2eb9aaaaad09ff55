package dev.verdigris.sql;

/// What happens to a change that breaks a constraint.
public enum Conflict {
  ROLLBACK,
  ABORT,
  FAIL,
  IGNORE,
  REPLACE
}
