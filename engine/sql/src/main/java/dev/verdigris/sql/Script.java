package dev.verdigris.sql;

/// The statements of a text, read one by one: what is broken further on does not hide what comes
/// before it.
public final class Script {
  private final Tokens tokens;
  private final CommandParser parser;

  /// @throws MalformedSql if the text is longer than [Sql#CHARS_MAX]
  public Script(String sql) {
    this.tokens = new Tokens(sql);
    this.parser = new CommandParser(tokens);
    tokens.skipSemicolons();
  }

  Tokens tokens() {
    return tokens;
  }

  public boolean hasNext() {
    return !tokens.is(Kind.EOF);
  }

  /// Where the next statement begins, in chars.
  public int offset() {
    return tokens.start();
  }

  /// The text of the next statement up to its first semicolon, whether or not it can be read.
  public String statement() {
    return tokens.untilSemicolon().text();
  }

  /// Reads the next statement.
  ///
  /// @throws MalformedSql if it cannot be read; then the rest cannot be either
  public Command next() {
    Command command = parser.command();
    tokens.skipSemicolons();
    return command;
  }
}
