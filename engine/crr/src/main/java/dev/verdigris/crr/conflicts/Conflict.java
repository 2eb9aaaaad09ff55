package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.List;

/// A row that violates a constraint because of concurrent writes on different nodes. The row stays
/// readable until the conflict is resolved.
///
/// @param columns the constraint's columns, formatted by [Conflicts#columns]
/// @param other for [Kind#UNIQUE], the row that owns the values; for [Kind#REFERENCE], the missing
///     parent, identified by the foreign key values; otherwise a description of the
///     constraint in place of a key
public record Conflict(Kind kind, RowKey row, String columns, RowKey other) {
  /// Creates a conflict that involves no other row.
  static Conflict withinRow(Kind kind, RowKey row, String columns, String constraint) {
    return new Conflict(
        kind,
        row,
        columns,
        new RowKey(row.table(), PackedKey.pack(List.of(SqlValue.of(constraint)))));
  }

  /// The kind of constraint that is violated.
  public enum Kind {
    /// A `UNIQUE` constraint or index.
    UNIQUE("unique"),
    /// A foreign key.
    REFERENCE("reference"),
    /// A `CHECK` constraint.
    CHECK("check"),
    /// A generated column or an index expression that cannot be computed.
    EXPRESSION("expression");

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
