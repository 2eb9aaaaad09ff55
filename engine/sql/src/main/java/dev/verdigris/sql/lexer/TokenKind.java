package dev.verdigris.sql.lexer;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The kind of a [Token]. Each SQLite keyword has its own kind.
///
/// Sources: `sqlite.org/lang_keywords.html` for the keywords, and `%fallback` in `parse.y` for
/// those that act as identifiers where the grammar does not expect the keyword.
public enum TokenKind {
  /// The end of the input.
  EOF,
  /// An invalid character or an unterminated token.
  UNKNOWN,
  /// An unquoted identifier that is not a keyword.
  WORD(Use.NAME),
  /// A quoted identifier: `"x"`, `` `x` `` or `[x]`.
  QUOTED(Use.NAME),
  /// A string literal, `'x'`. It acts as an identifier where only an identifier is allowed.
  TEXT,
  INTEGER,
  REAL,
  BLOB,
  PARAMETER,

  LEFT_PAREN,
  RIGHT_PAREN,
  COMMA,
  SEMICOLON,
  DOT,
  STAR,
  SLASH,
  PERCENT,
  PLUS,
  MINUS,
  TILDE,
  AMPERSAND,
  PIPE,
  CONCAT,
  SHIFT_LEFT,
  SHIFT_RIGHT,
  EQUAL,
  NOT_EQUAL,
  LESS,
  LESS_OR_EQUAL,
  GREATER,
  GREATER_OR_EQUAL,
  ARROW,
  LONG_ARROW,

  /// `::`. This kind and the next three occur only in the PostgreSQL dialect.
  DOUBLE_COLON,
  /// A `[` that does not start a quoted identifier, as in `a[1]`.
  LEFT_BRACKET,
  RIGHT_BRACKET,
  /// An operator that SQLite lacks, such as `!~` or `@>`.
  OPERATOR,

  ADD(Use.RESERVED),
  ALL(Use.RESERVED),
  ALTER(Use.RESERVED),
  AND(Use.RESERVED),
  AS(Use.RESERVED),
  AUTOINCREMENT(Use.RESERVED),
  BETWEEN(Use.RESERVED),
  CASE(Use.RESERVED),
  CHECK(Use.RESERVED),
  COLLATE(Use.RESERVED),
  COMMIT(Use.RESERVED),
  CONSTRAINT(Use.RESERVED),
  CREATE(Use.RESERVED),
  DEFAULT(Use.RESERVED),
  DEFERRABLE(Use.RESERVED),
  DELETE(Use.RESERVED),
  DISTINCT(Use.RESERVED),
  DROP(Use.RESERVED),
  ELSE(Use.RESERVED),
  ESCAPE(Use.RESERVED),
  EXCEPT(Use.RESERVED),
  EXISTS(Use.RESERVED),
  FILTER(Use.RESERVED),
  FOREIGN(Use.RESERVED),
  FROM(Use.RESERVED),
  GROUP(Use.RESERVED),
  HAVING(Use.RESERVED),
  IN(Use.RESERVED),
  INDEX(Use.RESERVED),
  INSERT(Use.RESERVED),
  INTERSECT(Use.RESERVED),
  INTO(Use.RESERVED),
  IS(Use.RESERVED),
  ISNULL(Use.RESERVED),
  JOIN(Use.RESERVED),
  LIMIT(Use.RESERVED),
  NOT(Use.RESERVED),
  NOTHING(Use.RESERVED),
  NOTNULL(Use.RESERVED),
  NULL(Use.RESERVED),
  ON(Use.RESERVED),
  OR(Use.RESERVED),
  ORDER(Use.RESERVED),
  OVER(Use.RESERVED),
  PRIMARY(Use.RESERVED),
  REFERENCES(Use.RESERVED),
  RETURNING(Use.RESERVED),
  SELECT(Use.RESERVED),
  SET(Use.RESERVED),
  TABLE(Use.RESERVED),
  THEN(Use.RESERVED),
  TO(Use.RESERVED),
  TRANSACTION(Use.RESERVED),
  UNION(Use.RESERVED),
  UNIQUE(Use.RESERVED),
  UPDATE(Use.RESERVED),
  USING(Use.RESERVED),
  VALUES(Use.RESERVED),
  WHEN(Use.RESERVED),
  WHERE(Use.RESERVED),
  WINDOW(Use.RESERVED),

  CROSS(Use.JOIN),
  FULL(Use.JOIN),
  INDEXED(Use.JOIN),
  INNER(Use.JOIN),
  LEFT(Use.JOIN),
  NATURAL(Use.JOIN),
  OUTER(Use.JOIN),
  RIGHT(Use.JOIN),

  ABORT(Use.NAME),
  ACTION(Use.NAME),
  AFTER(Use.NAME),
  ALWAYS(Use.NAME),
  ANALYZE(Use.NAME),
  ASC(Use.NAME),
  ATTACH(Use.NAME),
  BEFORE(Use.NAME),
  BEGIN(Use.NAME),
  BY(Use.NAME),
  CASCADE(Use.NAME),
  CAST(Use.NAME),
  COLUMN(Use.NAME),
  CONFLICT(Use.NAME),
  CURRENT(Use.NAME),
  CURRENT_DATE(Use.NAME),
  CURRENT_TIME(Use.NAME),
  CURRENT_TIMESTAMP(Use.NAME),
  DATABASE(Use.NAME),
  DEFERRED(Use.NAME),
  DESC(Use.NAME),
  DETACH(Use.NAME),
  DO(Use.NAME),
  EACH(Use.NAME),
  END(Use.NAME),
  EXCLUDE(Use.NAME),
  EXCLUSIVE(Use.NAME),
  EXPLAIN(Use.NAME),
  FAIL(Use.NAME),
  FIRST(Use.NAME),
  FOLLOWING(Use.NAME),
  FOR(Use.NAME),
  GENERATED(Use.NAME),
  GLOB(Use.NAME),
  GROUPS(Use.NAME),
  IF(Use.NAME),
  IGNORE(Use.NAME),
  IMMEDIATE(Use.NAME),
  INITIALLY(Use.NAME),
  INSTEAD(Use.NAME),
  KEY(Use.NAME),
  LAST(Use.NAME),
  LIKE(Use.NAME),
  MATCH(Use.NAME),
  MATERIALIZED(Use.NAME),
  NO(Use.NAME),
  NULLS(Use.NAME),
  OF(Use.NAME),
  OFFSET(Use.NAME),
  OTHERS(Use.NAME),
  PARTITION(Use.NAME),
  PLAN(Use.NAME),
  PRAGMA(Use.NAME),
  PRECEDING(Use.NAME),
  QUERY(Use.NAME),
  RAISE(Use.NAME),
  RANGE(Use.NAME),
  RECURSIVE(Use.NAME),
  REGEXP(Use.NAME),
  REINDEX(Use.NAME),
  RELEASE(Use.NAME),
  RENAME(Use.NAME),
  REPLACE(Use.NAME),
  RESTRICT(Use.NAME),
  ROLLBACK(Use.NAME),
  ROW(Use.NAME),
  ROWS(Use.NAME),
  SAVEPOINT(Use.NAME),
  TEMP(Use.NAME),
  TEMPORARY(Use.NAME),
  TIES(Use.NAME),
  TRIGGER(Use.NAME),
  UNBOUNDED(Use.NAME),
  VACUUM(Use.NAME),
  VIEW(Use.NAME),
  VIRTUAL(Use.NAME),
  WITH(Use.NAME),
  WITHOUT(Use.NAME);

  private enum Use {
    /// Not a word.
    NONE,
    /// Must be quoted to be an identifier.
    RESERVED,
    /// Allowed as an identifier, but not as an alias without `AS`.
    JOIN,
    /// An identifier wherever the grammar does not expect the keyword.
    NAME
  }

  private static final Map<String, TokenKind> WORDS =
      Arrays.stream(values())
          .filter(kind -> kind.use != Use.NONE && kind != WORD && kind != QUOTED)
          .collect(Collectors.toUnmodifiableMap(TokenKind::name, Function.identity()));

  private static final int WORD_CHARS_MAX = "CURRENT_TIMESTAMP".length();

  private final Use use;

  TokenKind() {
    this(Use.NONE);
  }

  TokenKind(Use use) {
    this.use = use;
  }

  /// Returns the kind of an unquoted word.
  static TokenKind ofWord(String word) {
    if (word.length() > WORD_CHARS_MAX) {
      return WORD;
    }
    TokenKind keyword = WORDS.get(word.toUpperCase(Locale.ROOT));
    return keyword == null ? WORD : keyword;
  }

  /// Returns whether `name` is a valid unquoted identifier in every position.
  public static boolean isPlainName(String name) {
    return !name.isEmpty()
        && name.chars().allMatch(c -> Lexer.isWordPart((char) c) && c != '$' && c < 0x80)
        && !Lexer.isDigit(name.charAt(0))
        && ofWord(name) == WORD;
  }

  /// Returns whether this is a SQLite keyword.
  public boolean isKeyword() {
    return WORDS.get(name()) == this;
  }

  /// Returns whether this can be an identifier inside an expression.
  public boolean isWord() {
    return use == Use.NAME || use == Use.JOIN;
  }

  /// Returns whether this can be an identifier where only an identifier is allowed.
  public boolean isName() {
    return isWord() || this == TEXT;
  }

  /// Returns whether this can be an alias without `AS`.
  public boolean isAlias() {
    return use == Use.NAME || this == TEXT;
  }
}
