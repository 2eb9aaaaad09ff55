package dev.verdigris.cli.sql;

/// SQL, or values for it, that cannot be used as they were given. The message says what to do.
public final class SqlInputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public SqlInputException(String message) {
    super(message);
  }
}
