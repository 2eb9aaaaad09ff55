package dev.verdigris.crr.tables;

import dev.verdigris.model.SqlValue;

/// How a column stores what is written to it.
///
/// @param isRequired whether it is `NOT NULL`: then it shows in the place of a NULL what it shows
///     where [nobody has written it][ImplicitDefault]
public record Storage(Affinity affinity, boolean isRequired) {
  /// Keeps everything as it is.
  static final Storage PLAIN = new Storage(Affinity.NONE, false);

  /// Whether the column holds something else after the value was stored in it.
  public boolean alters(SqlValue value) {
    return value instanceof SqlValue.Null ? isRequired : affinity.alters(value);
  }

  /// The same as a condition in SQL.
  String alters(String value) {
    String byType = affinity.function() + "(" + value + ")";
    return isRequired ? "(" + value + " IS NULL OR " + byType + ")" : byType;
  }
}
