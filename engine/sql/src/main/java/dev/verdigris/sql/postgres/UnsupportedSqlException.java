package dev.verdigris.sql.postgres;

/// Thrown for valid PostgreSQL syntax that cannot be translated to SQLite.
final class UnsupportedSqlException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// @param message tells the user what to do instead
  UnsupportedSqlException(String message) {
    super(message, null, false, false);
  }
}
