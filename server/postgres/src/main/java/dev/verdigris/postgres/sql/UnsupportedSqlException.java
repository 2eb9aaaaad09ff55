package dev.verdigris.postgres.sql;

/// Thrown for a statement that parses but is rejected: either it cannot be translated to SQLite,
/// or PostgreSQL would reject it too.
final class UnsupportedSqlException extends RuntimeException {
  static final String NOT_SUPPORTED = "0A000";

  private static final long serialVersionUID = 1;

  private final String sqlState;

  /// @param message tells the user what to do instead
  UnsupportedSqlException(String message) {
    this(NOT_SUPPORTED, message);
  }

  /// @param sqlState the code with which PostgreSQL rejects the statement
  UnsupportedSqlException(String sqlState, String message) {
    super(message, null, false, false);
    this.sqlState = sqlState;
  }

  static UnsupportedSqlException noRelation(String name) {
    return new UnsupportedSqlException("42P01", "relation \"" + name + "\" does not exist");
  }

  /// Returns the command that reports this error when it is executed.
  PostgresCommand.Unsupported toCommand() {
    return new PostgresCommand.Unsupported(String.valueOf(getMessage()), sqlState);
  }
}
