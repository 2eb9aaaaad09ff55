package dev.verdigris.sql;

/// Reads SQL as SQLite does. For texts of several statements see [Script].
public final class Sql {
  /// Characters of a text that is read.
  public static final int CHARS_MAX = 1_000_000;

  /// Levels of a tree; SQLite's own default.
  public static final int DEPTH_MAX = 1000;

  /// How deep brackets, signs and subqueries may be in each other. SQLite stopped at 100 for most
  /// of its life.
  public static final int NESTING_MAX = 300;

  /// The highest number of a parameter, as in the SQLite we ship.
  public static final int PARAMETERS_MAX = 250_000;

  /// The stack of a thread that compares trees strangers sent: `equals` takes some kilobytes for
  /// each level. To read, walk, print and resolve them, the usual one is enough.
  public static final long STACK_BYTES = 16 << 20;

  private Sql() {}

  /// Reads one statement.
  ///
  /// @throws MalformedSql if it is not one
  public static Command parse(String sql) {
    var script = new Script(sql);
    Command command = script.next();
    end(script.tokens());
    return command;
  }

  /// Reads one query.
  ///
  /// @throws MalformedSql if it is something else
  public static Select parseSelect(String sql) {
    var tokens = new Tokens(sql);
    tokens.skipSemicolons();
    Select select = new SelectParser(tokens).select();
    tokens.endStatement();
    tokens.skipSemicolons();
    end(tokens);
    return select;
  }

  /// Reads one expression.
  ///
  /// @throws MalformedSql if it is something else
  public static Expression parseExpression(String sql) {
    var tokens = new Tokens(sql);
    Expression expression = new SelectParser(tokens).expressions().expression();
    end(tokens);
    tokens.endStatement();
    return expression;
  }

  private static void end(Tokens tokens) {
    if (!tokens.is(Kind.EOF)) {
      throw tokens.unexpected();
    }
  }
}
