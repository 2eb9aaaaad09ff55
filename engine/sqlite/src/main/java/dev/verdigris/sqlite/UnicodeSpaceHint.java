package dev.verdigris.sqlite;

/// Detects no-break spaces and similar characters, typically pasted from web pages or word
/// processors. They look like spaces, but SQLite treats them as identifier characters.
public final class UnicodeSpaceHint {
  private static final int ZERO_WIDTH_SPACE = 0x200B;
  private static final int BYTE_ORDER_MARK = 0xFEFF;

  private UnicodeSpaceHint() {}

  /// @param sql a SQL fragment that contains no quoted text
  /// @return a hint about the first such character, or an empty string if there is none
  public static String advice(String sql) {
    return sql.codePoints()
        .filter(c ->
            c > 0x7F && (Character.isSpaceChar(c) || c == ZERO_WIDTH_SPACE || c == BYTE_ORDER_MARK))
        .mapToObj(
            c -> "U+%04X is not whitespace in SQL; replace it with an ordinary space".formatted(c))
        .findFirst()
        .orElse("");
  }
}
