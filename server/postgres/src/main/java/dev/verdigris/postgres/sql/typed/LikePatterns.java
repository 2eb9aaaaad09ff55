package dev.verdigris.postgres.sql.typed;

import org.jspecify.annotations.Nullable;

/// Converts PostgreSQL's `LIKE` patterns. SQLite's `LIKE` ignores case, but its `GLOB` does not,
/// and an index can serve a `GLOB` pattern with a constant prefix.
public final class LikePatterns {
  private LikePatterns() {}

  /// Returns the equivalent `GLOB` pattern, or null if the pattern ends with its escape character.
  ///
  /// @param escape one character, or an empty string for none
  public static @Nullable String toGlob(String pattern, String escape) {
    int escapeCharacter = escape.isEmpty() ? -1 : escape.codePointAt(0);
    var glob = new StringBuilder();
    boolean isEscaped = false;
    for (int c : pattern.codePoints().toArray()) {
      if (!isEscaped && c == escapeCharacter) {
        isEscaped = true;
        continue;
      }
      if (!isEscaped && (c == '%' || c == '_')) {
        glob.append(c == '%' ? '*' : '?');
      } else if (c == '*' || c == '?' || c == '[') {
        glob.append('[').appendCodePoint(c).append(']');
      } else {
        glob.appendCodePoint(c);
      }
      isEscaped = false;
    }
    return isEscaped ? null : glob.toString();
  }
}
