package dev.verdigris.sql.parser;

import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.lexer.Lexer;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tokenizes SQL from PostgreSQL clients. Input that is also valid SQLite produces the same tokens
/// as [Lexer].
///
/// Sources: postgresql.org/docs/current/sql-syntax-lexical.html.
final class PostgresLexer extends Lexer {
  private static final Pattern DOLLAR_QUOTE =
      Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\p{N}_]*)?\\$");

  private TokenKind previous = TokenKind.EOF;
  private int previousStart;
  private int previousEnd;
  private int brackets;
  private int count;

  PostgresLexer(String sql) {
    super(sql);
  }

  @Override
  public TokenKind next() {
    int start = at;
    if (++count > PostgresScript.TOKENS_MAX) {
      throw new MalformedSqlException(
          MalformedSqlException.Code.TOO_LARGE,
          "SQL has too many tokens" + " (maximum " + PostgresScript.TOKENS_MAX + ")",
          start);
    }
    TokenKind kind = postgresToken(sql.charAt(at));
    if (kind == TokenKind.EOF) {
      kind = super.next();
    }
    previous = kind;
    previousStart = start;
    previousEnd = at;
    return kind;
  }

  /// @return [TokenKind#EOF] if the token is not specific to PostgreSQL
  private TokenKind postgresToken(char c) {
    return switch (c) {
      case '$' -> dollar();
      case ':' -> peek(1) == ':' ? take(2, TokenKind.DOUBLE_COLON) : TokenKind.EOF;
      case '[' -> {
        boolean quote = !opensArray();
        brackets += quote ? 0 : 1;
        yield quote ? TokenKind.EOF : take(1, TokenKind.LEFT_BRACKET);
      }
      case ']' -> {
        brackets = Math.max(0, brackets - 1);
        yield take(1, TokenKind.RIGHT_BRACKET);
      }
      case 'e', 'E' -> peek(1) == '\'' ? escaped() : TokenKind.EOF;
      case 'n', 'N' -> peek(1) == '\'' ? prefixed(1) : TokenKind.EOF;
      case 'u', 'U' -> peek(1) == '&' && peek(2) == '\'' ? prefixed(2) : TokenKind.EOF;
      case '!' ->
          peek(1) != '~'
              ? TokenKind.EOF
              : take(
                  peek(2) == '*' ? 3 : peek(2) != '~' ? 2 : peek(3) == '*' ? 4 : 3,
                  TokenKind.OPERATOR);
      case '@' -> peek(1) == '>' ? take(2, TokenKind.OPERATOR) : TokenKind.EOF;
      case '<' ->
          peek(1) == '@' && !isWordPart(peek(2)) ? take(2, TokenKind.OPERATOR) : TokenKind.EOF;
      case '#' ->
          peek(1) == '-'
              ? take(2, TokenKind.OPERATOR)
              : peek(1) == '>' ? take(peek(2) == '>' ? 3 : 2, TokenKind.OPERATOR) : TokenKind.EOF;
      case '^' -> take(1, TokenKind.OPERATOR);
      default -> TokenKind.EOF;
    };
  }

  /// Returns whether a `[` opens an array or subscript rather than a quoted identifier: it directly
  /// follows a subscriptable value, follows `ARRAY`, or is nested in another bracket.
  private boolean opensArray() {
    if (previous == TokenKind.LEFT_BRACKET || brackets > 0 && previous == TokenKind.COMMA) {
      return true;
    }
    String word = previous == TokenKind.WORD ? sql.substring(previousStart, previousEnd) : "";
    if (word.equalsIgnoreCase("array")) {
      return true;
    }
    return previousEnd == at
        && switch (previous) {
          case RIGHT_PAREN, RIGHT_BRACKET, PARAMETER, TEXT -> true;
          default -> previous.isWord();
        };
  }

  /// Reads `$1`, `$$text$$`, `$tag$text$tag$` or a named parameter.
  private TokenKind dollar() {
    if (isDigit(peek(1))) {
      at++;
      while (isDigit(peek(0))) {
        at++;
      }
      return TokenKind.PARAMETER;
    }
    Matcher quote = DOLLAR_QUOTE.matcher(sql).region(at, sql.length());
    if (quote.lookingAt()) {
      int end = sql.indexOf(quote.group(), quote.end());
      at = end < 0 ? sql.length() : end + quote.group().length();
      return end < 0 ? TokenKind.UNKNOWN : TokenKind.TEXT;
    }
    int start = at;
    at++;
    while (isWordPart(peek(0))) {
      at++;
    }
    return at == start + 1 ? TokenKind.UNKNOWN : TokenKind.PARAMETER;
  }

  private TokenKind prefixed(int prefix) {
    at += prefix;
    return quoted('\'', TokenKind.TEXT);
  }

  /// `E'it\'s'`
  private TokenKind escaped() {
    at += 2;
    while (at < sql.length()) {
      char c = sql.charAt(at++);
      if (c == '\\') {
        at = Math.min(at + 1, sql.length());
      } else if (c == '\'') {
        if (peek(0) != '\'') {
          return TokenKind.TEXT;
        }
        at++;
      }
    }
    return TokenKind.UNKNOWN;
  }
}
