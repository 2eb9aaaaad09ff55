package dev.verdigris.cli.sql;

/// Thrown when the SQL or its parameter values are invalid. The message explains the remedy.
public final class SqlInputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public SqlInputException(String message) {
    super(message);
  }
}
