package dev.verdigris.sql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tokenizes SQL from PostgreSQL clients. Input that is also valid SQLite produces the same tokens
/// as [Lexer].
///
/// Sources: postgresql.org/docs/current/sql-syntax-lexical.html.
final class PostgresLexer extends Lexer {
  private static final Pattern DOLLAR_QUOTE =
      Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\p{N}_]*)?\\$");

  private Kind before = Kind.EOF;
  private int beforeStart;
  private int beforeEnd;
  private int brackets;
  private int count;

  PostgresLexer(String sql) {
    super(sql);
  }

  @Override
  Kind next() {
    int start = at;
    if (++count > PostgresScript.TOKENS_MAX) {
      throw new MalformedSql(
          MalformedSql.Code.TOO_LARGE,
          "SQL has too many tokens" + " (maximum " + PostgresScript.TOKENS_MAX + ")",
          start);
    }
    Kind kind = own(sql.charAt(at));
    if (kind == Kind.EOF) {
      kind = super.next();
    }
    before = kind;
    beforeStart = start;
    beforeEnd = at;
    return kind;
  }

  /// @return [Kind#EOF] if the token is not specific to PostgreSQL
  private Kind own(char c) {
    return switch (c) {
      case '$' -> dollar();
      case ':' -> peek(1) == ':' ? take(2, Kind.DOUBLE_COLON) : Kind.EOF;
      case '[' -> {
        boolean quote = !opensArray();
        brackets += quote ? 0 : 1;
        yield quote ? Kind.EOF : take(1, Kind.LEFT_BRACKET);
      }
      case ']' -> {
        brackets = Math.max(0, brackets - 1);
        yield take(1, Kind.RIGHT_BRACKET);
      }
      case 'e', 'E' -> peek(1) == '\'' ? escaped() : Kind.EOF;
      case 'n', 'N' -> peek(1) == '\'' ? prefixed(1) : Kind.EOF;
      case 'u', 'U' -> peek(1) == '&' && peek(2) == '\'' ? prefixed(2) : Kind.EOF;
      case '!' ->
          peek(1) != '~'
              ? Kind.EOF
              : take(
                  peek(2) == '*' ? 3 : peek(2) != '~' ? 2 : peek(3) == '*' ? 4 : 3, Kind.OPERATOR);
      case '@' -> peek(1) == '>' ? take(2, Kind.OPERATOR) : Kind.EOF;
      case '<' -> peek(1) == '@' && !isWordPart(peek(2)) ? take(2, Kind.OPERATOR) : Kind.EOF;
      case '#' -> peek(1) == '>' ? take(peek(2) == '>' ? 3 : 2, Kind.OPERATOR) : Kind.EOF;
      case '^' -> take(1, Kind.OPERATOR);
      default -> Kind.EOF;
    };
  }

  /// Returns whether a `[` opens an array or subscript rather than a quoted identifier: it directly
  /// follows a subscriptable value, follows `ARRAY`, or is nested in another bracket.
  private boolean opensArray() {
    if (before == Kind.LEFT_BRACKET || brackets > 0 && before == Kind.COMMA) {
      return true;
    }
    String word = before == Kind.WORD ? sql.substring(beforeStart, beforeEnd) : "";
    if (word.equalsIgnoreCase("array")) {
      return true;
    }
    return beforeEnd == at
        && switch (before) {
          case RIGHT_PAREN, RIGHT_BRACKET, PARAMETER, TEXT -> true;
          default -> before.isWord();
        };
  }

  /// Reads `$1`, `$$text$$`, `$tag$text$tag$` or a named parameter.
  private Kind dollar() {
    if (isDigit(peek(1))) {
      at++;
      while (isDigit(peek(0))) {
        at++;
      }
      return Kind.PARAMETER;
    }
    Matcher quote = DOLLAR_QUOTE.matcher(sql).region(at, sql.length());
    if (quote.lookingAt()) {
      int end = sql.indexOf(quote.group(), quote.end());
      at = end < 0 ? sql.length() : end + quote.group().length();
      return end < 0 ? Kind.UNKNOWN : Kind.TEXT;
    }
    int start = at;
    at++;
    while (isWordPart(peek(0))) {
      at++;
    }
    return at == start + 1 ? Kind.UNKNOWN : Kind.PARAMETER;
  }

  private Kind prefixed(int prefix) {
    at += prefix;
    return quoted('\'', Kind.TEXT);
  }

  /// `E'it\'s'`
  private Kind escaped() {
    at += 2;
    while (at < sql.length()) {
      char c = sql.charAt(at++);
      if (c == '\\') {
        at = Math.min(at + 1, sql.length());
      } else if (c == '\'') {
        if (peek(0) != '\'') {
          return Kind.TEXT;
        }
        at++;
      }
    }
    return Kind.UNKNOWN;
  }
}
