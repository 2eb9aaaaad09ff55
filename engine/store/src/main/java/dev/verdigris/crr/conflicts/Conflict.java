package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.RowKey;

/// A row that violates a constraint because of concurrent writes on different nodes. The row stays
/// readable until the conflict is resolved.
///
/// @param columns the constraint's columns, formatted by [Conflicts#columns]
/// @param other for [Kind#UNIQUE], the row that owns the values; for [Kind#REFERENCE], the missing
///     parent, identified by the foreign key values
public record Conflict(Kind kind, RowKey row, String columns, RowKey other) {
  /// The kind of constraint that is violated.
  public enum Kind {
    /// A `UNIQUE` constraint or index.
    UNIQUE("unique"),
    /// A foreign key.
    REFERENCE("reference");

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    /// Returns the value of the `kind` column in the conflicts table.
    String text() {
      return text;
    }
  }
}
