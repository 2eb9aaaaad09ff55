package dev.verdigris.sql.parser;

import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.MalformedSqlException.Code;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.lexer.Keywords;
import dev.verdigris.sql.lexer.Lexer;
import dev.verdigris.sql.lexer.Token;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The parser's cursor over the tokens, together with per-statement state such as parameter
/// numbers.
///
/// An arbitrarily deep tree would overflow the stack of any code that walks it, so depth is limited
/// during parsing. Parsers call [#enter] when one grammar rule nests in another, and [#addLevel]
/// when they add a parent above the nodes parsed since.
final class Tokens {
  private final String sql;
  private final List<Token> tokens;
  private final boolean postgres;
  private final Map<String, Integer> parameters = new HashMap<>();
  private int position;
  private int nesting;
  private int height;
  private int parameterCount;
  private @Nullable MalformedSqlException deferredError;
  private boolean numbered;
  private boolean postgresOnly;
  private @Nullable String unsupported;
  private boolean hasPostgresPrecedence;
  private boolean foldsNames;

  Tokens(String sql) {
    this(sql, false);
  }

  /// @param postgres whether the input is in the PostgreSQL dialect
  Tokens(String sql, boolean postgres) {
    int charsMax = postgres ? PostgresScript.CHARS_MAX : Sql.CHARS_MAX;
    if (sql.length() > charsMax) {
      throw new MalformedSqlException(
          Code.TOO_LARGE,
          "SQL of " + sql.length() + " characters is too" + " long (maximum " + charsMax + ")",
          charsMax);
    }
    this.sql = sql;
    this.postgres = postgres;
    this.tokens = (postgres ? new PostgresLexer(sql) : new Lexer(sql)).tokens();
  }

  boolean isPostgres() {
    return postgres;
  }

  /// Returns whether text that is valid in both dialects is grouped as PostgreSQL groups it.
  boolean hasPostgresPrecedence() {
    return hasPostgresPrecedence;
  }

  void usePostgresPrecedence(boolean on) {
    hasPostgresPrecedence = on;
  }

  TokenKind kind() {
    return tokens.get(position).kind();
  }

  /// Returns the kind of the token `ahead` positions further on.
  TokenKind kind(int ahead) {
    return tokens.get(Math.min(position + ahead, tokens.size() - 1)).kind();
  }

  boolean is(TokenKind kind) {
    return kind() == kind;
  }

  /// Returns whether a query starts `ahead` positions further on.
  boolean isSelect(int ahead) {
    TokenKind kind = kind(ahead);
    return kind == TokenKind.SELECT
        || kind == TokenKind.VALUES
        || kind == TokenKind.WITH
        || postgres && kind == TokenKind.LEFT_PAREN && isParenthesizedCompound(ahead);
  }

  /// Returns whether `(SELECT ...) UNION` follows, where SQLite does not allow the parentheses.
  private boolean isParenthesizedCompound(int ahead) {
    int first = position + ahead;
    while (kindAt(first) == TokenKind.LEFT_PAREN) {
      first++;
    }
    if (kindAt(first) != TokenKind.SELECT && kindAt(first) != TokenKind.VALUES) {
      return false;
    }
    int open = first - position - ahead;
    int end = first;
    while (open > 0 && kindAt(end) != TokenKind.EOF) {
      open +=
          kindAt(end) == TokenKind.LEFT_PAREN ? 1 : kindAt(end) == TokenKind.RIGHT_PAREN ? -1 : 0;
      end++;
    }
    return switch (kindAt(end)) {
      case UNION, EXCEPT, INTERSECT -> true;
      default -> false;
    };
  }

  /// Consumes the name that follows a dot or `AS`.
  Name nameOrLabel() {
    return postgres ? label() : name();
  }

  /// Consumes the next token if it has this kind.
  boolean accept(TokenKind kind) {
    if (kind() != kind) {
      return false;
    }
    position++;
    return true;
  }

  void expect(TokenKind kind) {
    if (!accept(kind)) {
      throw unexpected();
    }
  }

  /// Consumes the next token, of any valid kind.
  ///
  /// @return its text
  String consume() {
    Token token = tokens.get(position);
    if (token.kind() == TokenKind.EOF || token.kind() == TokenKind.UNKNOWN) {
      throw unexpected();
    }
    position++;
    return text(token);
  }

  /// Consumes a name in a position where only a name is allowed.
  Name name() {
    if (!kind().isName()) {
      throw unexpected();
    }
    int start = start();
    String text = consume();
    return folded(Name.read(text, since(start)));
  }

  /// Sets whether unquoted names are converted to lowercase.
  void foldNames(boolean on) {
    foldsNames = on;
  }

  private Name folded(Name name) {
    if (!foldsNames || name.quotes() != Name.Quotes.NONE || name.folded().equals(name.text())) {
      return name;
    }
    markPostgresOnly();
    return new Name(name.folded(), name.quotes(), name.span());
  }

  /// Consumes a name that may be any keyword. PostgreSQL needs no quotes after `AS` or a dot.
  Name label() {
    if (!kind().isName() && !kind().isKeyword()) {
      throw unexpected();
    }
    int start = start();
    Name name = folded(Name.read(consume(), since(start)));
    if (name.quotes() != Name.Quotes.NONE || !Keywords.isReserved(name.text())) {
      return name;
    }
    markPostgresOnly();
    return new Name(name.text(), Name.Quotes.DOUBLE, name.span());
  }

  /// Skips the next token, even an invalid one.
  void skip() {
    position++;
  }

  /// Returns the text of the token `ahead` positions further on.
  String text(int ahead) {
    return text(tokens.get(Math.min(position + ahead, tokens.size() - 1)));
  }

  /// Returns the offset of the next token.
  int start() {
    return tokens.get(position).start();
  }

  /// Returns the span from `start` to the end of the last consumed token.
  Span since(int start) {
    return new Span(
        sql, start, Math.max(start, position == 0 ? 0 : tokens.get(position - 1).end()));
  }

  /// Returns the span from `start` to the next token, without trailing whitespace.
  Span untilNext(int start) {
    int end = start();
    while (end > start && Lexer.isSpace(sql.charAt(end - 1))) {
      end--;
    }
    return new Span(sql, start, end);
  }

  /// Consumes an optionally signed number that has no `_` separators.
  String signedNumber() {
    String sign = is(TokenKind.MINUS) || is(TokenKind.PLUS) ? consume() : "";
    boolean plain =
        (is(TokenKind.INTEGER) || is(TokenKind.REAL)) && !text(tokens.get(position)).contains("_");
    if (!plain) {
      throw unexpected();
    }
    return sign + consume();
  }

  /// Returns the span from the next token to the last one before a semicolon.
  Span untilSemicolon() {
    int last = position;
    while (last + 1 < tokens.size()
        && tokens.get(last + 1).kind() != TokenKind.SEMICOLON
        && tokens.get(last + 1).kind() != TokenKind.EOF) {
      last++;
    }
    return new Span(sql, start(), tokens.get(last).end());
  }

  /// Records that the statement uses syntax that SQLite rejects or interprets differently.
  void markPostgresOnly() {
    postgresOnly = true;
  }

  /// Records that the statement is valid in PostgreSQL but cannot be run.
  ///
  /// @param advice tells the user what to do instead
  void markUnsupported(String advice) {
    unsupported = advice;
  }

  /// Returns what was passed to [#markUnsupported] for this statement, or null.
  @Nullable String unsupported() {
    return unsupported;
  }

  /// Returns whether [#markPostgresOnly] was called for this statement.
  boolean isPostgresOnly() {
    return postgresOnly;
  }

  /// Starts a statement from a PostgreSQL client. If every parameter is `$1` or higher, they are
  /// numbered as in PostgreSQL. Otherwise SQLite's rules apply, which treat `$1` as a name.
  void beginStatement() {
    postgresOnly = false;
    unsupported = null;
    numbered = postgres;
    for (int i = position; kindAt(i) != TokenKind.SEMICOLON && kindAt(i) != TokenKind.EOF; i++) {
      numbered &= kindAt(i) != TokenKind.PARAMETER || isNumbered(text(tokens.get(i)));
    }
  }

  private TokenKind kindAt(int index) {
    return tokens.get(index).kind();
  }

  private static boolean isNumbered(String parameter) {
    return parameter.charAt(0) == '$'
        && parameter.length() > 1
        && parameter.charAt(1) >= '1'
        && parameter.charAt(1) <= '9';
  }

  /// Returns whether this statement's `$n` parameters are positional rather than named.
  boolean hasNumberedParameters() {
    return numbered;
  }

  /// Returns the number that SQLite assigns to a parameter.
  ///
  /// @param text the parameter token, such as `?`, `?7` or `:name`
  int parameterNumber(String text, int start) {
    int number = parameterCount + 1;
    // `numbered` says nothing about the parameters after a semicolon in a trigger's body.
    boolean hasNumber =
        text.length() > 1 && (text.charAt(0) == '?' || numbered && isNumbered(text));
    if (hasNumber) {
      number = text.length() > 9 ? 0 : Integer.parseInt(text.substring(1));
    } else if (text.length() > 1) {
      number = parameters.computeIfAbsent(text, _ -> parameterCount + 1);
    }
    if (number < 1 || number > Sql.PARAMETERS_MAX) {
      deferError(
          hasNumber
              ? "variable number must be between ?1 and ?" + Sql.PARAMETERS_MAX
              : "too many SQL variables",
          start);
    }
    parameterCount = Math.max(parameterCount, number);
    return number;
  }

  /// Enters a nested grammar rule.
  ///
  /// @return the value to pass to [#leave]
  int enter() {
    if (++nesting > Sql.NESTING_MAX) {
      throw tooDeep("brackets are", Sql.NESTING_MAX);
    }
    int outer = height;
    height = 0;
    return outer;
  }

  void leave(int outer) {
    nesting--;
    height = Math.max(outer, height);
  }

  /// Records a new parent node above everything parsed since [#enter].
  void addLevel() {
    if (++height > Sql.DEPTH_MAX) {
      throw tooDeep("expression is", Sql.DEPTH_MAX);
    }
  }

  private MalformedSqlException tooDeep(String construct, int max) {
    return new MalformedSqlException(
        Code.TOO_LARGE, construct + " too deep (maximum " + max + ")", start());
  }

  /// Creates the syntax error for an unexpected next token.
  MalformedSqlException unexpected() {
    Token token = tokens.get(position);
    return switch (token.kind()) {
      case EOF -> new MalformedSqlException(Code.INCOMPLETE, "incomplete input", token.start());
      case UNKNOWN -> malformed("unrecognized token: \"" + text(token) + "\"", token.start());
      default -> malformed("near \"" + text(token) + "\": syntax error", token.start());
    };
  }

  private static MalformedSqlException malformed(String message, int offset) {
    return new MalformedSqlException(Code.SYNTAX, message, offset);
  }

  /// Records an error in grammatically valid input, to be thrown at the end of the statement. As in
  /// SQLite, a later syntax error in the same statement takes precedence.
  void deferError(String message, int offset) {
    if (deferredError == null) {
      deferredError = malformed(message, offset);
    }
  }

  /// Ends the statement, throws any deferred error and resets the parameter numbering.
  void endStatement() {
    if (!is(TokenKind.EOF)) {
      expect(TokenKind.SEMICOLON);
    }
    if (deferredError != null) {
      throw deferredError;
    }
    parameters.clear();
    parameterCount = 0;
  }

  void skipSemicolons() {
    while (accept(TokenKind.SEMICOLON)) {
      // Skip empty statements.
    }
  }

  /// Returns whether the token `ahead` positions further on has this text, ignoring case and token
  /// kind.
  boolean is(int ahead, String word) {
    Token token = tokens.get(Math.min(position + ahead, tokens.size() - 1));
    return token.end() - token.start() == word.length()
        && sql.regionMatches(true, token.start(), word, 0, word.length());
  }

  /// Consumes these words if they are next.
  boolean accept(String... words) {
    for (int i = 0; i < words.length; i++) {
      if (!is(i, words[i])) {
        return false;
      }
    }
    position += words.length;
    return true;
  }

  void expect(String word) {
    if (!accept(word)) {
      throw unexpected();
    }
  }

  private String text(Token token) {
    return sql.substring(token.start(), token.end());
  }
}
