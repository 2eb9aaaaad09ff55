package dev.verdigris.sql;

import java.util.Locale;

/// The statements of a text that a client of PostgreSQL wrote. Those that change or read rows have
/// the tree of SQLite's; of all others the words can be taken one by one.
public final class PostgresScript {
  /// Characters of a text that is read: it may hold long values.
  public static final int CHARS_MAX = 64 << 20;

  /// Words, signs and values of a text that is read.
  public static final int TOKENS_MAX = 500_000;

  private final String sql;
  private final Tokens tokens;
  private final CommandParser parser;

  /// @throws MalformedSql if the text is longer than [#CHARS_MAX] or has more than
  ///     [#TOKENS_MAX] tokens
  public PostgresScript(String sql) {
    this.sql = sql;
    this.tokens = new Tokens(sql, true);
    this.parser = new CommandParser(tokens);
    tokens.skipSemicolons();
  }

  public boolean hasNext() {
    return !tokens.is(Kind.EOF);
  }

  /// Where the next word begins, in chars.
  public int offset() {
    return tokens.start();
  }

  /// Reads the next statement as a tree.
  ///
  /// @throws MalformedSql if it cannot be read; then the rest cannot be either
  public Command command() {
    tokens.beginStatement();
    Command command = parser.command();
    tokens.skipSemicolons();
    return command;
  }

  /// Reads a statement within another one, behind which more may follow.
  ///
  /// @throws MalformedSql if it cannot be read
  public Command part() {
    tokens.beginStatement();
    return parser.part();
  }

  /// Reads `(1, 'a')` as a query that gives this row.
  ///
  /// @throws MalformedSql if it cannot be read
  public Select row() {
    tokens.beginStatement();
    return parser.row();
  }

  /// Whether the tree that was read last says in SQLite's words what SQLite cannot read, or would
  /// read as something else.
  public boolean wasForeign() {
    return tokens.isForeign();
  }

  /// Takes what is left of the statement as it is written, but for `?1` in the place of `$1`.
  /// Then [#end] is next.
  public String rest() {
    tokens.beginStatement();
    var text = new StringBuilder();
    int start = tokens.start();
    int end = start;
    while (!atEnd()) {
      int parameter = tokens.is(Kind.PARAMETER) && tokens.hasNumbers() ? tokens.start() : -1;
      tokens.pass();
      if (parameter >= 0) {
        text.append(sql, end, parameter).append('?');
        end = parameter + 1;
      }
    }
    return text.append(sql, end, tokens.since(start).end()).toString();
  }

  // Words.

  /// A word in capital letters; empty if it is a sign or a constant.
  ///
  /// @param ahead how many tokens are in front of it
  public String word(int ahead) {
    Kind kind = tokens.kind(ahead);
    return kind.isKeyword() || kind == Kind.WORD ? tokens.text(ahead).toUpperCase(Locale.ROOT) : "";
  }

  /// Whether these words or signs are the next.
  public boolean is(String... words) {
    return is(0, words);
  }

  /// Whether these words or signs stand there.
  ///
  /// @param ahead how many tokens are in front of them
  public boolean is(int ahead, String... words) {
    for (int i = 0; i < words.length; i++) {
      if (!tokens.is(ahead + i, words[i])) {
        return false;
      }
    }
    return true;
  }

  /// Takes so many words or signs, which [#word] or [#is] have seen.
  public void skip(int count) {
    for (int i = 0; i < count; i++) {
      tokens.take();
    }
  }

  /// Takes these words if they are the next.
  public boolean accept(String... words) {
    return tokens.accept(words);
  }

  /// @throws MalformedSql if another one is next
  public void expect(String word) {
    tokens.expect(word);
  }

  /// Takes a name: in small letters if it has no quotes.
  ///
  /// @throws MalformedSql if it is none
  public String name() {
    boolean quoted = tokens.is(Kind.QUOTED) || tokens.is(Kind.TEXT);
    Name name = tokens.label();
    return quoted ? name.text() : name.folded();
  }

  /// Takes a word, a number with or without a sign, or a text without its quotes.
  ///
  /// @throws MalformedSql if it is none of these
  public String value() {
    return switch (tokens.kind()) {
      case INTEGER, REAL, PLUS, MINUS -> tokens.signedNumber();
      case TEXT -> PostgresText.of(tokens.take());
      default -> tokens.label().text();
    };
  }

  /// Takes a type, with `[]` behind it if it is an array.
  ///
  /// @throws MalformedSql if it is none
  public String type() {
    return PostgresTypes.read(tokens, false);
  }

  /// Whether a number is next.
  public boolean isNumber() {
    return switch (tokens.kind()) {
      case INTEGER, REAL, PLUS, MINUS -> true;
      default -> false;
    };
  }

  public boolean atEnd() {
    return tokens.is(Kind.SEMICOLON) || tokens.is(Kind.EOF);
  }

  /// Goes on to the next statement.
  ///
  /// @throws MalformedSql if this one has more words
  public void end() {
    tokens.endStatement();
    tokens.skipSemicolons();
  }
}
