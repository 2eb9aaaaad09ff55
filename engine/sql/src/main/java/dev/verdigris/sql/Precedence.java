package dev.verdigris.sql;

/// Operator precedence levels. A higher level binds more tightly.
///
/// Sources: the `%left` and `%right` lines of SQLite's `parse.y`.
public final class Precedence {
  public static final int OR = 1;
  static final int AND = 2;
  public static final int NOT = 3;

  /// Also `IN`, `LIKE`, `BETWEEN`.
  public static final int EQUALITY = 4;

  public static final int COMPARISON = 5;
  public static final int BITS = 7;
  static final int SUM = 8;
  static final int PRODUCT = 9;
  public static final int CONCAT = 10;
  public static final int COLLATE = 11;

  /// Unary `-`, `+` and `~`.
  public static final int UNARY = 12;

  /// Primary expressions, which never need parentheses.
  static final int PRIMARY = 13;

  private Precedence() {}
}
