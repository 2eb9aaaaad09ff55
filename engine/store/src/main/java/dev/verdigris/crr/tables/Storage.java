package dev.verdigris.crr.tables;

import dev.verdigris.model.SqlValue;

/// Describes how a column stores the values written to it.
///
/// @param isRequired whether the column is `NOT NULL`, in which case it shows its [ImplicitDefault]
///     in place of a NULL
public record Storage(Affinity affinity, boolean isRequired) {
  /// Stores every value unchanged.
  static final Storage PLAIN = new Storage(Affinity.NONE, false);

  /// Returns whether the column would store something other than the value.
  public boolean alters(SqlValue value) {
    return value instanceof SqlValue.Null ? isRequired : affinity.alters(value);
  }

  /// Returns the same test as an SQL condition.
  String alters(String value) {
    String byType = affinity.function() + "(" + value + ")";
    return isRequired ? "(" + value + " IS NULL OR " + byType + ")" : byType;
  }
}
