package dev.verdigris.schema;

/// Determines what applying a schema may do to existing tables.
public enum Permission {
  /// Allows adding tables and columns, and creating, changing and dropping indexes. Tables that the
  /// schema omits are kept.
  ADDITIVE,
  /// Also allows removing and changing columns and changing keys. Replicated tables that the schema
  /// omits are dropped.
  DESTRUCTIVE
}
