package dev.verdigris.sql;

/// Operator precedence levels. A higher level binds more tightly.
///
/// Sources: the `%left` and `%right` lines of SQLite's `parse.y`.
final class Precedence {
  static final int OR = 1;
  static final int AND = 2;
  static final int NOT = 3;

  /// Also `IN`, `LIKE`, `BETWEEN`.
  static final int EQUALITY = 4;

  static final int COMPARISON = 5;
  static final int BITS = 7;
  static final int SUM = 8;
  static final int PRODUCT = 9;
  static final int CONCAT = 10;
  static final int COLLATE = 11;

  /// Unary `-`, `+` and `~`.
  static final int UNARY = 12;

  /// Primary expressions, which never need parentheses.
  static final int PRIMARY = 13;

  private Precedence() {}
}
