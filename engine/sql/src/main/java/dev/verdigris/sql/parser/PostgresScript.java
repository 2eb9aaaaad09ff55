package dev.verdigris.sql.parser;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Parses a sequence of statements from a PostgreSQL client. Statements that have a SQLite
/// equivalent are parsed into the SQLite syntax tree. The caller reads all others token by token.
public final class PostgresScript {
  /// The maximum input length in characters. It is large because the input may contain long
  /// literals.
  public static final int CHARS_MAX = 64 << 20;

  /// The maximum number of tokens in the input.
  public static final int TOKENS_MAX = 500_000;

  private final String sql;
  private final Tokens tokens;
  private final CommandParser parser;

  /// @throws dev.verdigris.sql.MalformedSqlException if the text is longer than [#CHARS_MAX] or has
  ///     more than [#TOKENS_MAX] tokens
  public PostgresScript(String sql) {
    this.sql = sql;
    this.tokens = new Tokens(sql, true);
    this.parser = new CommandParser(tokens);
    tokens.skipSemicolons();
  }

  /// Sets whether the following statements use PostgreSQL's operator precedence instead of SQLite's.
  public void usePostgresPrecedence(boolean on) {
    tokens.usePostgresPrecedence(on);
  }

  public boolean hasNext() {
    return !tokens.is(TokenKind.EOF);
  }

  /// Returns the offset of the next token, in chars.
  public int offset() {
    return tokens.start();
  }

  /// Parses the next statement into a tree.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if it is invalid; the remaining statements
  ///     cannot then be parsed
  public Command command() {
    tokens.beginStatement();
    // PostgreSQL stores unquoted names in lowercase, and tools look for them in the catalogs.
    tokens.foldNames(tokens.hasPostgresPrecedence() && definesNames());
    Command command = parser.command();
    tokens.foldNames(false);
    tokens.skipSemicolons();
    return command;
  }

  /// Returns whether the next statement alters a table, or creates an index or a table that lists
  /// its columns.
  private boolean definesNames() {
    int table = is("CREATE", "UNLOGGED") ? 2 : 1;
    if (!is(0, "CREATE") || !is(table, "TABLE")) {
      return is("ALTER", "TABLE") || is("CREATE", "INDEX") || is("CREATE", "UNIQUE");
    }
    int name = table + (is(table + 1, "IF", "NOT", "EXISTS") ? 4 : 1);
    return is(name + 1, "(") || is(name + 1, ".") && is(name + 3, "(");
  }

  /// Parses a statement that is embedded in another, so more tokens may follow.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if it is invalid
  public Command embeddedCommand() {
    tokens.beginStatement();
    return parser.embeddedCommand();
  }

  /// Parses `(1, 'a')` as a query that returns this row.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if it is invalid
  public Select row() {
    tokens.beginStatement();
    return parser.row();
  }

  /// Returns whether the last statement parsed used syntax that SQLite rejects or interprets
  /// differently, so that its tree must be printed instead of running the original text.
  public boolean usedPostgresOnlySyntax() {
    return tokens.isPostgresOnly();
  }

  /// Returns why the last statement parsed is not supported, or null if the parser saw no reason.
  public @Nullable String unsupportedReason() {
    return tokens.unsupported();
  }

  /// Consumes the name of a table or type, and returns it as it is stored: `t` for `public.t`, and
  /// `s.t` in another schema.
  public String qualifiedName() {
    String first = name();
    return !accept(".") ? first : first.equals("public") ? name() : first + '.' + name();
  }

  /// Consumes one or more items that are separated by commas.
  public List<String> list(Supplier<String> item) {
    var items = new ArrayList<String>();
    do {
      items.add(item.get());
    } while (accept(","));
    return items;
  }

  /// Consumes the rest of the statement and returns it verbatim, except that `$1` becomes `?1`.
  /// Call [#end] next.
  public String rest() {
    tokens.beginStatement();
    var text = new StringBuilder();
    int start = tokens.start();
    int end = start;
    while (!atEnd()) {
      int parameter =
          tokens.is(TokenKind.PARAMETER) && tokens.hasNumberedParameters() ? tokens.start() : -1;
      tokens.skip();
      if (parameter >= 0) {
        text.append(sql, end, parameter).append('?');
        end = parameter + 1;
      }
    }
    return text.append(sql, end, tokens.since(start).end()).toString();
  }

  // Token-level access.

  /// Returns an upcoming word in uppercase, or an empty string if the token is a symbol or a
  /// literal.
  ///
  /// @param ahead the number of tokens to look past
  public String word(int ahead) {
    TokenKind kind = tokens.kind(ahead);
    return kind.isKeyword() || kind == TokenKind.WORD
        ? tokens.text(ahead).toUpperCase(Locale.ROOT)
        : "";
  }

  /// Returns whether the next tokens are these words or symbols.
  public boolean is(String... words) {
    return is(0, words);
  }

  /// Returns whether these words or symbols appear further ahead.
  ///
  /// @param ahead the number of tokens to look past
  public boolean is(int ahead, String... words) {
    for (int i = 0; i < words.length; i++) {
      if (!tokens.is(ahead + i, words[i])) {
        return false;
      }
    }
    return true;
  }

  /// Consumes `count` tokens that the caller has inspected with [#word] or [#is].
  public void skip(int count) {
    for (int i = 0; i < count; i++) {
      tokens.consume();
    }
  }

  /// Consumes these words if they are next.
  public boolean accept(String... words) {
    return tokens.accept(words);
  }

  /// @throws dev.verdigris.sql.MalformedSqlException if the next token is not `word`
  public void expect(String word) {
    tokens.expect(word);
  }

  /// Consumes an identifier and returns it, in lowercase unless it is quoted.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if the next token is not an identifier
  public String name() {
    boolean quoted = tokens.is(TokenKind.QUOTED) || tokens.is(TokenKind.TEXT);
    Name name = tokens.label();
    return quoted ? name.text() : name.folded();
  }

  /// Consumes a word, an optionally signed number or a string, which is returned without quotes.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if the next token is none of these
  public String value() {
    return switch (tokens.kind()) {
      case INTEGER, REAL, PLUS, MINUS -> tokens.signedNumber();
      case TEXT -> PostgresStrings.decode(tokens.consume());
      default -> tokens.label().text();
    };
  }

  /// Consumes a type name. Array types end with `[]`.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if no type follows
  public String type() {
    return PostgresTypes.read(tokens, false);
  }

  /// Returns whether a number is next.
  public boolean isNumber() {
    return switch (tokens.kind()) {
      case INTEGER, REAL, PLUS, MINUS -> true;
      default -> false;
    };
  }

  public boolean atEnd() {
    return tokens.is(TokenKind.SEMICOLON) || tokens.is(TokenKind.EOF);
  }

  /// Advances to the next statement.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if the current statement has unconsumed tokens
  public void end() {
    tokens.endStatement();
    tokens.skipSemicolons();
  }
}
