package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.RowKey;

/// A row of which a promise of the schema does not hold, since nodes that did not know of each
/// other have written. It stays readable and waits until somebody settles that.
///
/// @param columns that the promise is about, as [Conflicts#columns] writes them
/// @param other what it waits for: if it is [Kind#UNIQUE], the row that has its values; if
///     [Kind#REFERENCE], the one that is missing, with the values by which it is referred to
public record Conflict(Kind kind, RowKey row, String columns, RowKey other) {
  /// What was promised.
  public enum Kind {
    /// No other row has these values.
    UNIQUE("unique"),
    /// There is a row with these values.
    REFERENCE("reference");

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    /// As it stands in the list.
    String text() {
      return text;
    }
  }
}
