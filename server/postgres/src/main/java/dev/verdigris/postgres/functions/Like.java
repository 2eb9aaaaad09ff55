package dev.verdigris.postgres.functions;

import java.util.Locale;

/// Implements `LIKE`, with optional Unicode case-insensitive matching.
final class Like {
  private Like() {}

  /// @param escape the escape character; empty for none
  static boolean matches(String text, String pattern, String escape, boolean ignoreCase) {
    String subject = ignoreCase ? text.toLowerCase(Locale.ROOT) : text;
    String wanted = ignoreCase ? pattern.toLowerCase(Locale.ROOT) : pattern;
    int at = 0;
    int next = 0;
    int retryAt = -1;
    int retryNext = -1;
    while (at < subject.length()) {
      char c = next < wanted.length() ? wanted.charAt(next) : 0;
      boolean escaped = next + 1 < wanted.length() && !escape.isEmpty() && c == escape.charAt(0);
      if (next < wanted.length() && c == '%' && !escaped) {
        retryNext = ++next;
        retryAt = at;
      } else if (next < wanted.length()
          && (escaped
              ? wanted.charAt(next + 1) == subject.charAt(at)
              : c == '_' || c == subject.charAt(at))) {
        next += escaped ? 2 : 1;
        at++;
      } else if (retryNext >= 0) {
        next = retryNext;
        at = ++retryAt;
      } else {
        return false;
      }
    }
    while (next < wanted.length() && wanted.charAt(next) == '%') {
      next++;
    }
    return next == wanted.length();
  }
}
