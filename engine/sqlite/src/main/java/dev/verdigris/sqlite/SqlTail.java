package dev.verdigris.sqlite;

import java.util.Arrays;

/// Skips the text that SQLite ignores between statements: whitespace, comments and semicolons.
final class SqlTail {
  /// SQLite skips this character only after other whitespace.
  private static final byte VERTICAL_TAB = 0x0b;

  private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

  private SqlTail() {}

  /// Returns the index of the first statement at or after `from`, or the length if there is none.
  ///
  /// As in `tokenize.c`, an unterminated block comment extends to the end of the text.
  static int nextStatement(byte[] sql, int from) {
    int at = from;
    while (at < sql.length) {
      byte c = sql[at];
      if (c == ';') {
        at++;
      } else if (isSpace(c)) {
        do {
          at++;
        } while (at < sql.length && (isSpace(sql[at]) || sql[at] == VERTICAL_TAB));
      } else if (isByteOrderMark(sql, at)) {
        at += BYTE_ORDER_MARK.length;
      } else if (startsWith(sql, at, '-', '-')) {
        at = find(sql, at + 2, '\n');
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

  private static boolean isByteOrderMark(byte[] sql, int at) {
    int end = Math.min(at + BYTE_ORDER_MARK.length, sql.length);
    return Arrays.equals(sql, at, end, BYTE_ORDER_MARK, 0, BYTE_ORDER_MARK.length);
  }

  private static boolean startsWith(byte[] sql, int at, char first, char second) {
    return at + 1 < sql.length && sql[at] == first && sql[at + 1] == second;
  }

  private static int find(byte[] sql, int from, char end) {
    int at = from;
    while (at < sql.length && sql[at] != end) {
      at++;
    }
    return at;
  }

  private static int afterBlock(byte[] sql, int from) {
    int at = from;
    while (at < sql.length && !startsWith(sql, at, '*', '/')) {
      at++;
    }
    return Math.min(at + 2, sql.length);
  }
}
