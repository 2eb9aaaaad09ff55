package dev.verdigris.sql.parser;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.lexer.TokenKind;

/// Parses a sequence of statements one at a time, so that a syntax error does not affect the
/// statements before it.
public final class Script {
  private final Tokens tokens;
  private final CommandParser parser;

  /// @throws dev.verdigris.sql.MalformedSqlException if the text is longer than [Sql#CHARS_MAX]
  public Script(String sql) {
    this.tokens = new Tokens(sql);
    this.parser = new CommandParser(tokens);
    tokens.skipSemicolons();
  }

  Tokens tokens() {
    return tokens;
  }

  public boolean hasNext() {
    return !tokens.is(TokenKind.EOF);
  }

  /// Returns the offset of the next statement, in chars.
  public int offset() {
    return tokens.start();
  }

  /// Returns the text of the next statement up to its first semicolon, even if it is invalid.
  public String statement() {
    return tokens.untilSemicolon().text();
  }

  /// Parses the next statement.
  ///
  /// @throws dev.verdigris.sql.MalformedSqlException if it is invalid; the remaining statements
  ///     cannot then be parsed
  public Command next() {
    Command command = parser.command();
    tokens.skipSemicolons();
    return command;
  }
}
