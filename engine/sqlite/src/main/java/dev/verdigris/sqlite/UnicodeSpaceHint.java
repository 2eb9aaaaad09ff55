package dev.verdigris.sqlite;

/// A no-break space and its like, as web pages and word processors have them: it looks like a
/// blank, and SQLite takes it for a letter.
public final class UnicodeSpaceHint {
  private static final int ZERO_WIDTH_SPACE = 0x200B;
  private static final int BYTE_ORDER_MARK = 0xFEFF;

  private UnicodeSpaceHint() {}

  /// @param sql a part of it without quotes
  /// @return what to do about the first one, or nothing if there is none
  public static String advice(String sql) {
    return sql.codePoints()
        .filter(
            c ->
                c > 0x7F
                    && (Character.isSpaceChar(c) || c == ZERO_WIDTH_SPACE || c == BYTE_ORDER_MARK))
        .mapToObj(c -> "U+%04X in it is no blank in SQL, type an ordinary one".formatted(c))
        .findFirst()
        .orElse("");
  }
}
