package dev.verdigris.schema;

import org.jspecify.annotations.Nullable;

/// A piece of the cluster's schema that is merged as one: what a table is but for its columns, a
/// column, or an index.
///
/// @param name of the column or index; empty for the table
/// @param position orders the columns of a table
/// @param definition as SQL that is written in one way; null if it was dropped
record SchemaElement(
    String table, Kind kind, String name, long position, @Nullable String definition) {
  /// In the order in which they are read back.
  enum Kind {
    /// `CREATE TABLE` with the columns of its key and what stands behind the columns.
    TABLE,
    /// A column of the key is defined by the table, and has only its position here.
    COLUMN,
    INDEX
  }

  /// What it is called, whatever becomes of it.
  record Id(Kind kind, String name) {
    @Override
    public String toString() {
      return switch (kind) {
        case TABLE -> "the key, the constraints or the options";
        case COLUMN -> "column " + name;
        case INDEX -> "index " + name;
      };
    }
  }

  Id id() {
    return new Id(kind, name);
  }

  SchemaElement at(long place) {
    return new SchemaElement(table, kind, name, place, definition);
  }

  SchemaElement dropped() {
    return new SchemaElement(table, kind, name, position, null);
  }
}
