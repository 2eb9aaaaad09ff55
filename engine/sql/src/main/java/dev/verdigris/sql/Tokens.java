package dev.verdigris.sql;

import dev.verdigris.sql.MalformedSql.Code;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The parser's cursor over the tokens, together with per-statement state such as parameter numbers.
///
/// An arbitrarily deep tree would overflow the stack of any code that walks it, so depth is limited
/// during parsing. Parsers call [#enter] when one grammar rule nests in another, and [#grow] when
/// they add a parent above the nodes parsed since.
final class Tokens {
  private final String sql;
  private final List<Token> tokens;
  private final boolean postgres;
  private final Map<String, Integer> parameters = new HashMap<>();
  private int at;
  private int nesting;
  private int height;
  private int parameterCount;
  private @Nullable MalformedSql refusal;
  private boolean numbered;
  private boolean foreign;

  Tokens(String sql) {
    this(sql, false);
  }

  /// @param postgres whether the input is in the PostgreSQL dialect
  Tokens(String sql, boolean postgres) {
    int charsMax = postgres ? PostgresScript.CHARS_MAX : Sql.CHARS_MAX;
    if (sql.length() > charsMax) {
      throw new MalformedSql(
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

  Kind kind() {
    return tokens.get(at).kind();
  }

  /// Returns the kind of the token `ahead` positions further on.
  Kind kind(int ahead) {
    return tokens.get(Math.min(at + ahead, tokens.size() - 1)).kind();
  }

  boolean is(Kind kind) {
    return kind() == kind;
  }

  /// Returns whether a query starts `ahead` positions further on.
  boolean isSelect(int ahead) {
    Kind kind = kind(ahead);
    return kind == Kind.SELECT
        || kind == Kind.VALUES
        || kind == Kind.WITH
        || postgres && kind == Kind.LEFT_PAREN && isCombined(ahead);
  }

  /// Returns whether `(SELECT ...) UNION` follows, where SQLite does not allow the parentheses.
  private boolean isCombined(int ahead) {
    int first = at + ahead;
    while (kindAt(first) == Kind.LEFT_PAREN) {
      first++;
    }
    if (kindAt(first) != Kind.SELECT && kindAt(first) != Kind.VALUES) {
      return false;
    }
    int open = first - at - ahead;
    int end = first;
    while (open > 0 && kindAt(end) != Kind.EOF) {
      open += kindAt(end) == Kind.LEFT_PAREN ? 1 : kindAt(end) == Kind.RIGHT_PAREN ? -1 : 0;
      end++;
    }
    return switch (kindAt(end)) {
      case UNION, EXCEPT, INTERSECT -> true;
      default -> false;
    };
  }

  /// Consumes the name that follows a dot or `AS`.
  Name part() {
    return postgres ? label() : name();
  }

  /// Consumes the next token if it has this kind.
  boolean accept(Kind kind) {
    if (kind() != kind) {
      return false;
    }
    at++;
    return true;
  }

  void expect(Kind kind) {
    if (!accept(kind)) {
      throw unexpected();
    }
  }

  /// Consumes the next token, of any valid kind.
  ///
  ///
  /// @return its text
  String take() {
    Token token = tokens.get(at);
    if (token.kind() == Kind.EOF || token.kind() == Kind.UNKNOWN) {
      throw unexpected();
    }
    at++;
    return text(token);
  }

  /// Consumes a name in a position where only a name is allowed.
  Name name() {
    if (!kind().isName()) {
      throw unexpected();
    }
    int start = start();
    String text = take();
    return Name.read(text, since(start));
  }

  /// Consumes a name that may be any keyword. PostgreSQL needs no quotes after `AS` or a dot.
  Name label() {
    if (!kind().isName() && !kind().isKeyword()) {
      throw unexpected();
    }
    int start = start();
    Name name = Name.read(take(), since(start));
    if (name.quotes() != Name.Quotes.NONE || !Keywords.isReserved(name.text())) {
      return name;
    }
    noteForeign();
    return new Name(name.text(), Name.Quotes.DOUBLE, name.span());
  }

  /// Skips the next token, even an invalid one.
  void pass() {
    at++;
  }

  /// Returns the text of the token `ahead` positions further on.
  String text(int ahead) {
    return text(tokens.get(Math.min(at + ahead, tokens.size() - 1)));
  }

  /// Returns the offset of the next token.
  int start() {
    return tokens.get(at).start();
  }

  /// Returns the span from `start` to the end of the last consumed token.
  Span since(int start) {
    return new Span(sql, start, Math.max(start, at == 0 ? 0 : tokens.get(at - 1).end()));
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
    String sign = is(Kind.MINUS) || is(Kind.PLUS) ? take() : "";
    boolean plain = (is(Kind.INTEGER) || is(Kind.REAL)) && !text(tokens.get(at)).contains("_");
    if (!plain) {
      throw unexpected();
    }
    return sign + take();
  }

  /// Returns the span from the next token to the last one before a semicolon.
  Span untilSemicolon() {
    int last = at;
    while (last + 1 < tokens.size()
        && tokens.get(last + 1).kind() != Kind.SEMICOLON
        && tokens.get(last + 1).kind() != Kind.EOF) {
      last++;
    }
    return new Span(sql, start(), tokens.get(last).end());
  }

  /// Records that the statement uses syntax that SQLite rejects or interprets differently.
  void noteForeign() {
    foreign = true;
  }

  /// Returns whether [#noteForeign] was called for this statement.
  boolean isForeign() {
    return foreign;
  }

  /// Starts a statement from a PostgreSQL client. If every parameter is `$1` or higher, they are
  /// numbered as in PostgreSQL. Otherwise SQLite's rules apply, which treat `$1` as a name.
  void beginStatement() {
    foreign = false;
    numbered = postgres;
    for (int i = at; kindAt(i) != Kind.SEMICOLON && kindAt(i) != Kind.EOF; i++) {
      numbered &= kindAt(i) != Kind.PARAMETER || isNumbered(text(tokens.get(i)));
    }
  }

  private Kind kindAt(int index) {
    return tokens.get(index).kind();
  }

  private static boolean isNumbered(String parameter) {
    return parameter.charAt(0) == '$'
        && parameter.length() > 1
        && parameter.charAt(1) >= '1'
        && parameter.charAt(1) <= '9';
  }

  /// Returns whether this statement's `$n` parameters are positional rather than named.
  boolean hasNumbers() {
    return numbered;
  }

  /// Returns the number that SQLite assigns to a parameter.
  ///
  ///
  /// @param text the parameter token, such as `?`, `?7` or `:name`
  int parameterNumber(String text, int start) {
    int number = parameterCount + 1;
    if (text.length() > 1 && (text.charAt(0) == '?' || numbered)) {
      number = text.length() > 9 ? 0 : Integer.parseInt(text.substring(1));
    } else if (text.length() > 1) {
      number = parameters.computeIfAbsent(text, _ -> parameterCount + 1);
    }
    if (number < 1 || number > Sql.PARAMETERS_MAX) {
      refuse(
          text.length() > 1 && (text.charAt(0) == '?' || numbered)
              ? "variable number must be between ?1 and ?" + Sql.PARAMETERS_MAX
              : "too many SQL variables",
          start);
    }
    parameterCount = Math.max(parameterCount, number);
    return number;
  }

  /// Enters a nested grammar rule.
  ///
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
  void grow() {
    if (++height > Sql.DEPTH_MAX) {
      throw tooDeep("expression is", Sql.DEPTH_MAX);
    }
  }

  private MalformedSql tooDeep(String what, int max) {
    return new MalformedSql(Code.TOO_LARGE, what + " too deep (maximum " + max + ")", start());
  }

  /// Creates the syntax error for an unexpected next token.
  MalformedSql unexpected() {
    Token token = tokens.get(at);
    return switch (token.kind()) {
      case EOF -> new MalformedSql(Code.INCOMPLETE, "incomplete input", token.start());
      case UNKNOWN -> malformed("unrecognized token: \"" + text(token) + "\"", token.start());
      default -> malformed("near \"" + text(token) + "\": syntax error", token.start());
    };
  }

  private static MalformedSql malformed(String message, int offset) {
    return new MalformedSql(Code.SYNTAX, message, offset);
  }

  /// Records an error in grammatically valid input, to be thrown at the end of the statement. As in
  /// SQLite, a later syntax error in the same statement takes precedence.
  void refuse(String message, int offset) {
    if (refusal == null) {
      refusal = malformed(message, offset);
    }
  }

  /// Ends the statement, throws any deferred error and resets the parameter numbering.
  void endStatement() {
    if (!is(Kind.EOF)) {
      expect(Kind.SEMICOLON);
    }
    if (refusal != null) {
      throw refusal;
    }
    parameters.clear();
    parameterCount = 0;
  }

  void skipSemicolons() {
    while (accept(Kind.SEMICOLON)) {
      // Skip empty statements.
    }
  }

  /// Returns whether the token `ahead` positions further on has this text, ignoring case and token
  /// kind.
  boolean is(int ahead, String word) {
    Token token = tokens.get(Math.min(at + ahead, tokens.size() - 1));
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
    at += words.length;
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
