package dev.verdigris.sql.parser;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.lexer.TokenKind;

/// Parses SQL as SQLite does. For input with several statements, see [Script].
public final class Sql {
  /// The maximum input length in characters.
  public static final int CHARS_MAX = 1_000_000;

  /// The maximum depth of a tree, which is SQLite's default.
  public static final int DEPTH_MAX = 1000;

  /// The maximum nesting of parentheses, unary operators and subqueries. Most SQLite releases stop
  /// at 100.
  public static final int NESTING_MAX = 300;

  /// The highest parameter number, as in the bundled SQLite.
  public static final int PARAMETERS_MAX = 250_000;

  /// The stack size for a thread that compares trees from untrusted input, because `equals` uses a
  /// few kilobytes per level. The default stack is enough to parse, walk, print and resolve them.
  public static final long STACK_BYTES = 16 << 20;

  private Sql() {}

  /// Parses one statement.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if the input is not exactly one valid
  ///     statement
  public static Command parse(String sql) {
    var script = new Script(sql);
    Command command = script.next();
    end(script.tokens());
    return command;
  }

  /// Parses one query.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if the input is not exactly one valid query
  public static Select parseSelect(String sql) {
    var tokens = new Tokens(sql);
    tokens.skipSemicolons();
    Select select = new SelectParser(tokens).select();
    tokens.endStatement();
    tokens.skipSemicolons();
    end(tokens);
    return select;
  }

  /// Parses one expression.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if the input is not exactly one valid
  ///     expression
  public static Expression parseExpression(String sql) {
    var tokens = new Tokens(sql);
    Expression expression = new SelectParser(tokens).expressions().expression();
    end(tokens);
    tokens.endStatement();
    return expression;
  }

  private static void end(Tokens tokens) {
    if (!tokens.is(TokenKind.EOF)) {
      throw tokens.unexpected();
    }
  }
}
