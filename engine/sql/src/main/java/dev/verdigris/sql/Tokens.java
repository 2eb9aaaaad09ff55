package dev.verdigris.sql;

import dev.verdigris.sql.MalformedSql.Code;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The tokens of a text on the way from first to last, and what has to be counted on that way.
///
/// A tree as deep as its text says would overflow the stack of all who walk it. So what is read is
/// measured: [#enter] where one part of the grammar is read inside another, [#grow] where a node is
/// put above what was read since.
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

  /// @param postgres whether clients of PostgreSQL have written it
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

  /// The kind of the token so many places on.
  Kind kind(int ahead) {
    return tokens.get(Math.min(at + ahead, tokens.size() - 1)).kind();
  }

  boolean is(Kind kind) {
    return kind() == kind;
  }

  /// Whether a query begins here.
  boolean isSelect(int ahead) {
    Kind kind = kind(ahead);
    return kind == Kind.SELECT
        || kind == Kind.VALUES
        || kind == Kind.WITH
        || postgres && kind == Kind.LEFT_PAREN && isCombined(ahead);
  }

  /// Whether it is `(SELECT ...) UNION`, where SQLite wants no parentheses.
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

  /// A name behind a point or `AS`.
  Name part() {
    return postgres ? label() : name();
  }

  /// Takes the token if it is of that kind.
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

  /// Takes a token, whatever it is.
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

  /// A name where nothing but a name may stand.
  Name name() {
    if (!kind().isName()) {
      throw unexpected();
    }
    int start = start();
    String text = take();
    return Name.read(text, since(start));
  }

  /// A name where any word may stand: PostgreSQL wants no quotes behind `AS` and a point.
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

  /// Takes a token even if it is none of SQL's.
  void pass() {
    at++;
  }

  /// The text of the token so many places on.
  String text(int ahead) {
    return text(tokens.get(Math.min(at + ahead, tokens.size() - 1)));
  }

  /// Where the next token begins.
  int start() {
    return tokens.get(at).start();
  }

  /// From there to the end of the last token that was taken.
  Span since(int start) {
    return new Span(sql, start, Math.max(start, at == 0 ? 0 : tokens.get(at - 1).end()));
  }

  /// From there to the next token, without the spaces in front of that.
  Span untilNext(int start) {
    int end = start();
    while (end > start && Lexer.isSpace(sql.charAt(end - 1))) {
      end--;
    }
    return new Span(sql, start, end);
  }

  /// A number with or without a sign, and without `_`.
  String signedNumber() {
    String sign = is(Kind.MINUS) || is(Kind.PLUS) ? take() : "";
    boolean plain = (is(Kind.INTEGER) || is(Kind.REAL)) && !text(tokens.get(at)).contains("_");
    if (!plain) {
      throw unexpected();
    }
    return sign + take();
  }

  /// From the next token to the last one in front of a semicolon.
  Span untilSemicolon() {
    int last = at;
    while (last + 1 < tokens.size()
        && tokens.get(last + 1).kind() != Kind.SEMICOLON
        && tokens.get(last + 1).kind() != Kind.EOF) {
      last++;
    }
    return new Span(sql, start(), tokens.get(last).end());
  }

  /// Notes that something was read for which SQLite has no grammar, or another meaning.
  void noteForeign() {
    foreign = true;
  }

  /// Whether the statement has anything that [#noteForeign] was told of.
  boolean isForeign() {
    return foreign;
  }

  /// Begins a statement of PostgreSQL's clients. It counts its parameters as PostgreSQL does if
  /// each of them is `$1` or higher; otherwise SQLite counts, to which these are names.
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

  /// Whether the parameters of this statement are numbers and no names.
  boolean hasNumbers() {
    return numbered;
  }

  /// The number SQLite gives to a parameter.
  ///
  /// @param text `?`, `?7`, `:name`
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

  /// Begins to read a part inside another one.
  ///
  /// @return what [#leave] wants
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

  /// A node comes above all that was read since [#enter].
  void grow() {
    if (++height > Sql.DEPTH_MAX) {
      throw tooDeep("expression is", Sql.DEPTH_MAX);
    }
  }

  private MalformedSql tooDeep(String what, int max) {
    return new MalformedSql(Code.TOO_LARGE, what + " too deep (maximum " + max + ")", start());
  }

  /// That the grammar has no place for the next token.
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

  /// Notes what is wrong though the grammar has a place for it. If there is something in the
  /// statement for which it has none, that is told instead, as SQLite does.
  void refuse(String message, int offset) {
    if (refusal == null) {
      refusal = malformed(message, offset);
    }
  }

  /// A statement ends here, and with it the count of its parameters.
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
      // Between two there is nothing.
    }
  }

  /// Whether the token so many places on is this word or sign, whatever SQLite takes it for.
  boolean is(int ahead, String word) {
    Token token = tokens.get(Math.min(at + ahead, tokens.size() - 1));
    return token.end() - token.start() == word.length()
        && sql.regionMatches(true, token.start(), word, 0, word.length());
  }

  /// Takes these words if they are the next ones.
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
