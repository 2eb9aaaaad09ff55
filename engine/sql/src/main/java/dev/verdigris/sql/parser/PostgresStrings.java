package dev.verdigris.sql.parser;

/// Decodes PostgreSQL string literals, including the quoting styles that SQLite lacks.
///
/// Sources: postgresql.org/docs/current/sql-syntax-lexical.html.
final class PostgresStrings {
  private final String token;
  private final StringBuilder out = new StringBuilder();
  private int at;

  private PostgresStrings(String token) {
    this.token = token;
  }

  /// Returns the value of `'x'`, `E'x'`, `U&'x'`, `N'x'` or `$$x$$`.
  static String decode(String token) {
    int quote = token.indexOf('\'');
    return switch (token.charAt(0)) {
      case '$' -> {
        int tag = token.indexOf('$', 1) + 1;
        yield token.substring(tag, token.length() - tag);
      }
      case 'e', 'E' -> new PostgresStrings(token).escaped();
      case 'u', 'U' -> new PostgresStrings(token).unicode();
      default -> token.substring(quote + 1, token.length() - 1).replace("''", "'");
    };
  }

  /// `E'\n'`
  private String escaped() {
    at = 2;
    while (at < token.length() - 1) {
      char c = token.charAt(at++);
      if (c == '\'') {
        at++;
      }
      if (c != '\\') {
        out.append(c);
        continue;
      }
      char escape = token.charAt(at++);
      switch (escape) {
        case 'b' -> out.append('\b');
        case 'f' -> out.append('\f');
        case 'n' -> out.append('\n');
        case 'r' -> out.append('\r');
        case 't' -> out.append('\t');
        case 'x' -> appendNumericEscape(2, 16, escape);
        case 'u' -> appendNumericEscape(4, 16, escape);
        case 'U' -> appendNumericEscape(8, 16, escape);
        case '0', '1', '2', '3', '4', '5', '6', '7' -> {
          at--;
          appendNumericEscape(3, 8, escape);
        }
        default -> out.append(escape);
      }
    }
    return out.toString();
  }

  /// `U&'d\0061t\+000061'`
  private String unicode() {
    at = 3;
    while (at < token.length() - 1) {
      char c = token.charAt(at++);
      if (c == '\'') {
        at++;
      }
      if (c != '\\') {
        out.append(c);
      } else if (token.charAt(at) == '\\') {
        out.append(token.charAt(at++));
      } else if (token.charAt(at) == '+') {
        at++;
        appendNumericEscape(6, 16, '+');
      } else {
        appendNumericEscape(4, 16, '\\');
      }
    }
    return out.toString();
  }

  /// Appends the character for a numeric escape, or `letter` itself if no digit follows.
  private void appendNumericEscape(int digitsMax, int radix, char letter) {
    int start = at;
    int code = 0;
    while (at < token.length() - 1
        && at - start < digitsMax
        && Character.digit(token.charAt(at), radix) >= 0) {
      code = code * radix + Character.digit(token.charAt(at++), radix);
    }
    if (at == start) {
      out.append(letter);
    } else {
      out.appendCodePoint(Character.isValidCodePoint(code) ? code : 0xFFFD);
    }
  }
}
