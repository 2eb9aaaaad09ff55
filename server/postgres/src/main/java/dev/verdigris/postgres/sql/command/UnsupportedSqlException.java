package dev.verdigris.postgres.sql.command;

/// Thrown for a statement that parses but is rejected: either it cannot be translated to SQLite,
/// or PostgreSQL would reject it too.
public final class UnsupportedSqlException extends RuntimeException {
  public static final String NOT_SUPPORTED = "0A000";

  private static final long serialVersionUID = 1;

  private final String sqlState;

  /// @param message tells the user what to do instead
  public UnsupportedSqlException(String message) {
    this(NOT_SUPPORTED, message);
  }

  /// @param sqlState the code with which PostgreSQL rejects the statement
  public UnsupportedSqlException(String sqlState, String message) {
    super(message, null, false, false);
    this.sqlState = sqlState;
  }

  public static UnsupportedSqlException noRelation(String name) {
    return new UnsupportedSqlException("42P01", "relation \"" + name + "\" does not exist");
  }

  /// Returns the command that reports this error when it is executed.
  public PostgresCommand.Unsupported toCommand() {
    return new PostgresCommand.Unsupported(String.valueOf(getMessage()), sqlState);
  }
}
