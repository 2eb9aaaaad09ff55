package dev.verdigris.logs;

import java.util.regex.Pattern;

/// Makes text from rows, clients and configuration files safe to log or print.
public final class SafeText {
  private static final String REDACTED = "REDACTED";

  /// Extends to the last `@` of the authority, because passwords are often not percent-encoded.
  private static final Pattern USER_INFO = Pattern.compile("(?<=://)[^\\s/\"]{1,1024}(?=@)");

  /// A password that contains a slash. A port, as in `host:80/a@b`, is not one.
  private static final Pattern PASSWORD =
      Pattern.compile("(?<=://)[^\\s/\":@\\[]{0,256}+:(?!\\d++[/?#])[^\\s\"@]{1,1024}+(?=@)");

  private static final Pattern SECRET_PARAMETER =
      Pattern.compile(
          "(?i)([?&][\\w.-]{0,64}(?:token|key|secret|password|passwd|pwd|auth|credential|signature|sig)=)"
              + "[^\\s&#\"'\\\\]+");

  private SafeText() {}

  /// Replaces the user information and the secret query parameters of every URL in `text`.
  public static String redactUrls(String text) {
    String redacted = text;
    if (text.contains("://")) {
      redacted = USER_INFO.matcher(redacted).replaceAll(REDACTED);
      redacted = PASSWORD.matcher(redacted).replaceAll(REDACTED);
    }
    return text.indexOf('?') < 0
        ? redacted
        : SECRET_PARAMETER.matcher(redacted).replaceAll("$1" + REDACTED);
  }

  /// Escapes the characters that could end a line, control a terminal or reorder the text.
  static String oneLine(String text) {
    if (text.chars().noneMatch(SafeText::needsEscape)) {
      return text;
    }
    var line = new StringBuilder();
    text.chars()
        .forEach(
            c -> {
              switch (c) {
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                default ->
                    line.append(needsEscape(c) ? "\\u%04x".formatted(c) : Character.toString(c));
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
