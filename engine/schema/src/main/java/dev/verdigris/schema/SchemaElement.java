package dev.verdigris.schema;

import org.jspecify.annotations.Nullable;

/// The unit in which the cluster schema is merged: a table without its non-key columns, a column,
/// or an index.
///
/// @param name the column or index name, or an empty string for the table
/// @param position the sort position of a column within its table
/// @param definition the definition as canonical SQL, or null if the element was dropped
record SchemaElement(
    String table, Kind kind, String name, long position, @Nullable String definition) {
  /// The kinds of element. Their names are stored and replicated.
  enum Kind {
    /// A `CREATE TABLE` statement with the key columns, table constraints and options.
    TABLE,
    /// A column. A key column has only its position here, because the table element defines it.
    COLUMN,
    INDEX
  }

  /// Identifies an element within its table, across all its definitions.
  record Id(Kind kind, String name) {
    static final Id TABLE = new Id(Kind.TABLE, "");

    static Id column(String name) {
      return new Id(Kind.COLUMN, name);
    }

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

  SchemaElement withDefinition(@Nullable String newDefinition) {
    return new SchemaElement(table, kind, name, position, newDefinition);
  }

  /// Returns false if the element certainly has no foreign key, without parsing it.
  boolean mayHaveForeignKey() {
    return definition != null && definition.contains("REFERENCES");
  }
}
