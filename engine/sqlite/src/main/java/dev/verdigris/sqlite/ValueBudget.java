package dev.verdigris.sqlite;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Divides a memory budget among the values that a statement computes. SQLite may hold all of them
/// at once, and cannot be interrupted while it computes one row.
final class ValueBudget {
  static final String EXCEEDED = "interrupted: a value exceeds ";

  private static final int VALUE_BYTES_MIN = 16 << 10;

  /// The group is a function call or a concatenation, or any other parenthesis that follows no comma.
  /// The other alternatives skip what only looks like one.
  private static final Pattern OPERATION =
      Pattern.compile(
          "'[^']*+'|\"[^\"]*+\"|`[^`]*+`|\\[[^]]*+]|--[^\n"
              + "]*+|/\\*.*?(?:\\*/|\\z)|,\\s*+\\(|(\\(|\\|\\|)",
          Pattern.DOTALL);

  private ValueBudget() {}

  /// Returns an upper bound on the function calls and concatenations in `sql`.
  static int countOperations(String sql) {
    int count = 0;
    for (Matcher token = OPERATION.matcher(sql); token.find(); ) {
      count += token.start(1) < 0 ? 0 : 1;
    }
    return count;
  }

  static int valueBytesMax(int budgetBytes, int operations) {
    return Math.max(VALUE_BYTES_MIN, budgetBytes / Math.max(1, operations));
  }

  static SqliteException exceeded(int valueBytesMax) {
    return new SqliteException(
        ResultCode.INTERRUPT,
        EXCEEDED
            + (valueBytesMax >> 10)
            + " KiB, which is its share of this small node's memory: use fewer functions and"
            + " concatenations in one statement, or raise the node's memory limit to 256 MiB",
        SqliteException.NO_OFFSET,
        null);
  }
}
