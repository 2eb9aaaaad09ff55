package dev.verdigris.sqlite;

/// Skips the text that SQLite ignores between statements: whitespace, comments and semicolons.
final class SqlTail {
  private SqlTail() {}

  /// Returns the index of the first statement at or after `from`, or the length if there is none.
  ///
  /// As in `tokenize.c`, an unterminated block comment extends to the end of the text.
  static int nextStatement(byte[] sql, int from) {
    int at = from;
    while (at < sql.length) {
      byte c = sql[at];
      if (c == ';' || isSpace(c)) {
        at++;
      } else if (startsWith(sql, at, '-', '-')) {
        at = after(sql, at + 2, '\n');
      } else if (startsWith(sql, at, '/', '*')) {
        at = afterBlock(sql, at + 2);
      } else {
        return at;
      }
    }
    return sql.length;
  }

  private static boolean isSpace(byte c) {
    return c == ' ' || c == '\t' || c == '\n' || c == '\f' || c == '\r';
  }

  private static boolean startsWith(byte[] sql, int at, char first, char second) {
    return at + 1 < sql.length && sql[at] == first && sql[at + 1] == second;
  }

  private static int after(byte[] sql, int from, char end) {
    int at = from;
    while (at < sql.length && sql[at] != end) {
      at++;
    }
    return Math.min(at + 1, sql.length);
  }

  private static int afterBlock(byte[] sql, int from) {
    int at = from;
    while (at < sql.length && !startsWith(sql, at, '*', '/')) {
      at++;
    }
    return Math.min(at + 2, sql.length);
  }
}
