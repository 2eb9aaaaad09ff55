package dev.verdigris.postgres.functions;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Translates PostgreSQL regular expressions to Java syntax.
///
/// Sources: postgresql.org/docs/current/functions-matching.html#POSIX-SYNTAX-DETAILS.
final class PatternSyntax {
  private static final Map<String, String> CLASSES =
      Map.ofEntries(
          Map.entry("alpha", "\\p{IsAlphabetic}"), Map.entry("digit", "0-9"),
          Map.entry("alnum", "\\p{IsAlphabetic}0-9"), Map.entry("upper", "\\p{IsUppercase}"),
          Map.entry("lower", "\\p{IsLowercase}"), Map.entry("space", "\\s"),
          Map.entry("blank", " \\t"), Map.entry("punct", "\\p{Punct}"),
          Map.entry("xdigit", "0-9A-Fa-f"), Map.entry("cntrl", "\\p{Cntrl}"),
          Map.entry("print", "\\p{Print}"), Map.entry("graph", "\\p{Graph}"));

  private final String source;
  private final StringBuilder out = new StringBuilder();
  private int at;

  private PatternSyntax(String source) {
    this.source = source;
  }

  /// @param flags `i` for case-insensitive, `n` for newline-sensitive, `x` to ignore whitespace,
  ///     `q` for a literal string
  static Pattern compile(String pattern, String flags) {
    boolean multiline = flags.indexOf('n') >= 0 || flags.indexOf('m') >= 0;
    int options = multiline ? Pattern.MULTILINE : Pattern.DOTALL;
    if (flags.indexOf('i') >= 0) {
      options |= Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE;
    }
    if (flags.indexOf('x') >= 0) {
      options |= Pattern.COMMENTS;
    }
    String java =
        flags.indexOf('q') >= 0
            ? Pattern.quote(pattern)
            : new PatternSyntax(pattern).translated(multiline);
    try {
      return Pattern.compile(java, options);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException("invalid regular expression: " + e.getDescription(), e);
    }
  }

  private String translated(boolean multiline) {
    while (at < source.length()) {
      char c = source.charAt(at++);
      if (c == '[') {
        bracket();
      } else if (c == '\\' && at < source.length()) {
        escape(source.charAt(at++));
      } else if (c == '$' && !multiline) {
        out.append("\\z");
      } else {
        out.append(c);
      }
    }
    return out.toString();
  }

  private void escape(char c) {
    switch (c) {
      case 'y' -> out.append("(?U:\\b)");
      case 'Y' -> out.append("(?U:\\B)");
      case 'm' -> out.append("(?U:\\b(?=\\w))");
      case 'M' -> out.append("(?U:\\b(?<=\\w))");
      case 'Z' -> out.append("\\z");
      default -> characterEscape(c);
    }
  }

  /// Translates an escape that is also valid in a bracket expression.
  private void characterEscape(char c) {
    switch (c) {
      case 'w' -> out.append("[\\p{IsAlphabetic}0-9_]");
      case 'W' -> out.append("[^\\p{IsAlphabetic}0-9_]");
      case 'b' -> out.append("\\x08");
      case 'B' -> out.append("\\\\");
      default -> out.append('\\').append(c);
    }
  }

  /// Translates a bracket expression such as `[^a-z[:digit:]]`.
  private void bracket() {
    out.append('[');
    if (at < source.length() && source.charAt(at) == '^') {
      out.append(source.charAt(at++));
    }
    if (at < source.length() && source.charAt(at) == ']') {
      out.append("\\]");
      at++;
    }
    while (at < source.length()) {
      char c = source.charAt(at++);
      int end = c == '[' && source.startsWith(":", at) ? source.indexOf(":]", at + 1) : -1;
      if (c == ']') {
        break;
      }
      if (end > 0) {
        String name = source.substring(at + 1, end);
        out.append(CLASSES.getOrDefault(name, name));
        at = end + 2;
      } else if (c == '\\' && at < source.length()) {
        characterEscape(source.charAt(at++));
      } else {
        out.append(c == '[' || c == '&' ? "\\" : "").append(c);
      }
    }
    out.append(']');
  }

  /// Appends a replacement string, with the back references `\1` and `\&` resolved.
  static void appendReplacement(String text, Matcher match, StringBuilder result) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      char next = i + 1 < text.length() ? text.charAt(i + 1) : 0;
      if (c == '\\' && (next >= '1' && next <= '9' || next == '&')) {
        int group = next == '&' ? 0 : next - '0';
        if (group <= match.groupCount() && match.start(group) >= 0) {
          result.append(match.group(group));
        }
        i++;
      } else {
        result.append(c);
        i += c == '\\' && next == '\\' ? 1 : 0;
      }
    }
  }

  /// Translates a `SIMILAR TO` pattern, which combines `LIKE` wildcards with regular expression
  /// operators and must match the entire string.
  static String ofSimilar(String pattern, String escape) {
    var java = new StringBuilder();
    for (int i = 0; i < pattern.length(); i++) {
      char c = pattern.charAt(i);
      if (!escape.isEmpty() && c == escape.charAt(0) && i + 1 < pattern.length()) {
        java.append(Pattern.quote(pattern.substring(i + 1, i + 2)));
        i++;
      } else {
        java.append(
            switch (c) {
              case '%' -> ".*";
              case '_' -> ".";
              case '.', '^', '$', '\\' -> "\\" + c;
              default -> Character.toString(c);
            });
      }
    }
    return java.toString();
  }
}
