package dev.verdigris.logs;

/// Makes text from rows, clients and configuration files safe to log or print.
final class SafeText {
  private SafeText() {}

  /// Escapes the characters that could end a line, control a terminal or reorder the text.
  static String oneLine(String text) {
    if (text.chars().noneMatch(SafeText::needsEscape)) {
      return text;
    }
    var line = new StringBuilder();
    text.chars()
        .forEach(c -> {
          switch (c) {
            case '\n' -> line.append("\\n");
            case '\r' -> line.append("\\r");
            case '\t' -> line.append("\\t");
            default -> line.append(needsEscape(c) ? "\\u%04x".formatted(c) : Character.toString(c));
          }
        });
    return line.toString();
  }

  private static boolean needsEscape(int c) {
    return Character.isISOControl(c)
        || c >= 0x2028 && c <= 0x202e // line separators, and bidirectional overrides
        || c >= 0x2066 && c <= 0x2069; // bidirectional isolates
  }
}
