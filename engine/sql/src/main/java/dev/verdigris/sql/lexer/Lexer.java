package dev.verdigris.sql.lexer;

import java.util.ArrayList;
import java.util.List;

/// Splits SQL into tokens as SQLite does, skipping whitespace and comments.
///
/// Sources: SQLite's `tokenize.c`.
public class Lexer {
  /// SQLite skips this character only after other whitespace.
  private static final char VERTICAL_TAB = 0x0b;

  public final String sql;
  private int start;
  public int at;

  /// Creates a lexer. [#read] streams tokens without storing them, so it works on input of any
  /// length.
  public Lexer(String sql) {
    this.sql = sql;
  }

  /// Reads the next token, or returns [TokenKind#EOF] at and after the end. This method reports
  /// `WINDOW`, `OVER` and `FILTER` as keywords regardless of context.
  public TokenKind read() {
    skipSpace();
    start = at;
    return at < sql.length() ? next() : TokenKind.EOF;
  }

  /// Returns the start offset of the last token read.
  public int start() {
    return start;
  }

  /// Returns the exclusive end offset of the last token read.
  public int end() {
    return at;
  }

  /// Returns all tokens, followed by one [TokenKind#EOF]. Invalid input becomes
  /// [TokenKind#UNKNOWN].
  public List<Token> tokens() {
    var tokens = new ArrayList<Token>();
    skipSpace();
    while (at < sql.length()) {
      int from = at;
      TokenKind kind = next();
      tokens.add(new Token(kind, from, at));
      skipSpace();
    }
    tokens.add(new Token(TokenKind.EOF, sql.length(), sql.length()));
    demoteWindowKeywords(tokens);
    return tokens;
  }

  /// Turns `WINDOW`, `OVER` and `FILTER` into identifiers unless their context makes them keywords.
  private static void demoteWindowKeywords(List<Token> tokens) {
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      TokenKind previous = i == 0 ? TokenKind.EOF : tokens.get(i - 1).kind();
      boolean keyword =
          switch (token.kind()) {
            case WINDOW -> isName(tokens.get(i + 1)) && tokens.get(i + 2).kind() == TokenKind.AS;
            case OVER ->
                previous == TokenKind.RIGHT_PAREN
                    && (tokens.get(i + 1).kind() == TokenKind.LEFT_PAREN
                        || isName(tokens.get(i + 1)));
            case FILTER ->
                previous == TokenKind.RIGHT_PAREN
                    && tokens.get(i + 1).kind() == TokenKind.LEFT_PAREN;
            default -> true;
          };
      if (!keyword) {
        tokens.set(i, new Token(TokenKind.WORD, token.start(), token.end()));
      }
    }
  }

  private static boolean isName(Token token) {
    TokenKind kind = token.kind();
    return kind.isName() && kind != TokenKind.INDEXED
        || kind == TokenKind.WINDOW
        || kind == TokenKind.OVER;
  }

  private void skipSpace() {
    while (at < sql.length()) {
      char c = sql.charAt(at);
      if (isSpace(c)) {
        do {
          at++;
        } while (isSpace(peek(0)) || peek(0) == VERTICAL_TAB);
      } else if (c == '\uFEFF') {
        at++;
      } else if (c == '-' && peek(1) == '-') {
        int end = sql.indexOf('\n', at);
        at = end < 0 ? sql.length() : end;
      } else if (c == '/' && peek(1) == '*' && at + 2 < sql.length()) {
        int end = sql.indexOf("*/", at + 2);
        at = end < 0 ? sql.length() : end + 2;
      } else {
        return;
      }
    }
  }

  /// Reads the token that starts at the current position.
  public TokenKind next() {
    char c = sql.charAt(at);
    return switch (c) {
      case '(' -> take(1, TokenKind.LEFT_PAREN);
      case ')' -> take(1, TokenKind.RIGHT_PAREN);
      case ',' -> take(1, TokenKind.COMMA);
      case ';' -> take(1, TokenKind.SEMICOLON);
      case '*' -> take(1, TokenKind.STAR);
      case '/' -> take(1, TokenKind.SLASH);
      case '%' -> take(1, TokenKind.PERCENT);
      case '+' -> take(1, TokenKind.PLUS);
      case '~' -> take(1, TokenKind.TILDE);
      case '&' -> take(1, TokenKind.AMPERSAND);
      case '-' ->
          peek(1) != '>'
              ? take(1, TokenKind.MINUS)
              : peek(2) == '>' ? take(3, TokenKind.LONG_ARROW) : take(2, TokenKind.ARROW);
      case '|' -> peek(1) == '|' ? take(2, TokenKind.CONCAT) : take(1, TokenKind.PIPE);
      case '=' -> take(peek(1) == '=' ? 2 : 1, TokenKind.EQUAL);
      case '!' -> peek(1) == '=' ? take(2, TokenKind.NOT_EQUAL) : take(1, TokenKind.UNKNOWN);
      case '<' ->
          switch (peek(1)) {
            case '=' -> take(2, TokenKind.LESS_OR_EQUAL);
            case '>' -> take(2, TokenKind.NOT_EQUAL);
            case '<' -> take(2, TokenKind.SHIFT_LEFT);
            default -> take(1, TokenKind.LESS);
          };
      case '>' ->
          switch (peek(1)) {
            case '=' -> take(2, TokenKind.GREATER_OR_EQUAL);
            case '>' -> take(2, TokenKind.SHIFT_RIGHT);
            default -> take(1, TokenKind.GREATER);
          };
      case '\'' -> quoted(c, TokenKind.TEXT);
      case '"', '`' -> quoted(c, TokenKind.QUOTED);
      case '[' -> bracketed();
      case '.' -> isDigit(peek(1)) ? number() : take(1, TokenKind.DOT);
      case '?' -> positionalParameter();
      case '$', '@', ':', '#' -> namedParameter();
      default -> isDigit(c) ? number() : word(c);
    };
  }

  public final TokenKind take(int chars, TokenKind kind) {
    at += chars;
    return kind;
  }

  /// Returns the character `chars` positions ahead, or 0 past the end.
  public final char peek(int chars) {
    return at + chars < sql.length() ? sql.charAt(at + chars) : 0;
  }

  /// Reads a quoted token, in which a doubled quote is an escaped quote.
  public final TokenKind quoted(char quote, TokenKind kind) {
    at++;
    while (at < sql.length()) {
      if (sql.charAt(at++) == quote) {
        if (peek(0) != quote) {
          return kind;
        }
        at++;
      }
    }
    return TokenKind.UNKNOWN;
  }

  private TokenKind bracketed() {
    int end = sql.indexOf(']', at);
    at = end < 0 ? sql.length() : end + 1;
    return end < 0 ? TokenKind.UNKNOWN : TokenKind.QUOTED;
  }

  private TokenKind positionalParameter() {
    at++;
    while (isDigit(peek(0))) {
      at++;
    }
    return TokenKind.PARAMETER;
  }

  /// Reads `:name`, `@name`, `$name` or the Tcl form `$name::more(anything)`.
  private TokenKind namedParameter() {
    int letters = 0;
    at++;
    while (at < sql.length()) {
      char c = sql.charAt(at);
      if (isWordPart(c)) {
        letters++;
        at++;
      } else if (c == '(' && letters > 0) {
        do {
          at++;
        } while (at < sql.length() && !isSpace(peek(0)) && peek(0) != ')');
        return peek(0) == ')' ? take(1, TokenKind.PARAMETER) : TokenKind.UNKNOWN;
      } else if (c == ':' && peek(1) == ':') {
        at += 2;
      } else {
        break;
      }
    }
    return letters == 0 ? TokenKind.UNKNOWN : TokenKind.PARAMETER;
  }

  private TokenKind number() {
    TokenKind kind = TokenKind.INTEGER;
    if (peek(0) == '0' && (peek(1) == 'x' || peek(1) == 'X') && isHexDigit(peek(2))) {
      at += 2;
      digits(true);
    } else {
      digits(false);
      if (peek(0) == '.') {
        at++;
        digits(false);
        kind = TokenKind.REAL;
      }
      if (peek(0) == 'e' || peek(0) == 'E') {
        int sign = peek(1) == '+' || peek(1) == '-' ? 1 : 0;
        if (isDigit(peek(1 + sign))) {
          at += 1 + sign;
          digits(false);
          kind = TokenKind.REAL;
        }
      }
    }
    while (isWordPart(peek(0))) {
      at++;
      kind = TokenKind.UNKNOWN;
    }
    return kind;
  }

  /// Skips digits and `_` separators. The parser validates the separators' positions.
  private void digits(boolean hex) {
    while (isDigit(peek(0)) || hex && isHexDigit(peek(0)) || peek(0) == '_') {
      at++;
    }
  }

  private TokenKind word(char first) {
    if ((first == 'x' || first == 'X') && peek(1) == '\'') {
      return blob();
    }
    if (!isWordPart(first)) {
      return take(Character.isSurrogate(first) ? 2 : 1, TokenKind.UNKNOWN);
    }
    int start = at;
    while (isWordPart(peek(0))) {
      at++;
    }
    return TokenKind.ofWord(sql.substring(start, at));
  }

  private TokenKind blob() {
    at += 2;
    int start = at;
    while (isHexDigit(peek(0))) {
      at++;
    }
    if (peek(0) == '\'' && (at - start) % 2 == 0) {
      return take(1, TokenKind.BLOB);
    }
    while (at < sql.length() && sql.charAt(at) != '\'') {
      at++;
    }
    at = Math.min(at + 1, sql.length());
    return TokenKind.UNKNOWN;
  }

  public static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isHexDigit(char c) {
    return isDigit(c) || c >= 'a' && c <= 'f' || c >= 'A' && c <= 'F';
  }

  /// Returns whether `c` can be part of an identifier. Every non-ASCII character can.
  public static boolean isWordPart(char c) {
    return c >= 'a' && c <= 'z'
        || c >= 'A' && c <= 'Z'
        || isDigit(c)
        || c == '_'
        || c == '$'
        || c >= 0x80;
  }

  public static boolean isSpace(char c) {
    return c == ' ' || c == '\t' || c == '\n' || c == '\f' || c == '\r';
  }
}
