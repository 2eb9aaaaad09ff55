package dev.verdigris.architecture;

/// A Java source file, split into code and comments.
///
/// `code` and `comments` have the same length and line breaks as `text`. Each has spaces in place
/// of the other's content and in place of string and character literals.
///
/// @param file the path relative to the repository root
record SourceText(String file, String text, String code, String comments) {
  static SourceText of(String file, String text) {
    var code = new StringBuilder(text);
    var comments = new StringBuilder(text);
    int at = 0;
    while (at < text.length()) {
      int end;
      if (text.startsWith("//", at)) {
        end = endOf(text, "\n", at + 2, 0);
        blank(code, at, end);
      } else if (text.startsWith("/*", at)) {
        end = endOf(text, "*/", at + 2, 2);
        blank(code, at, end);
      } else if (text.startsWith("\"\"\"", at)) {
        end = endOfQuoted(text, "\"\"\"", at + 3);
        blank(code, at, end);
        blank(comments, at, end);
      } else if (text.charAt(at) == '"' || text.charAt(at) == '\'') {
        end = endOfQuoted(text, text.substring(at, at + 1), at + 1);
        blank(code, at, end);
        blank(comments, at, end);
      } else {
        end = at + 1;
        blank(comments, at, end);
      }
      at = end;
    }
    return new SourceText(file, text, code.toString(), comments.toString());
  }

  /// Returns the number of the line that contains `offset`, starting at 1.
  int lineAt(int offset) {
    int line = 1;
    for (int end = text.indexOf('\n'); end >= 0 && end < offset; ) {
      line++;
      end = text.indexOf('\n', end + 1);
    }
    return line;
  }

  boolean isTest() {
    return file.contains("/src/test/");
  }

  private static int endOf(String text, String closing, int from, int after) {
    int found = text.indexOf(closing, from);
    return found < 0 ? text.length() : found + after;
  }

  private static int endOfQuoted(String text, String closing, int from) {
    int at = from;
    while (at < text.length() && !text.startsWith(closing, at)) {
      at += text.charAt(at) == '\\' ? 2 : 1;
    }
    return Math.min(text.length(), at + closing.length());
  }

  private static void blank(StringBuilder text, int from, int to) {
    for (int i = from; i < to; i++) {
      if (text.charAt(i) != '\n') {
        text.setCharAt(i, ' ');
      }
    }
  }
}
