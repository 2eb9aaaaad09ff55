package dev.verdigris.sql.postgres;

/// SQL of PostgreSQL that can be read, but not run here.
final class UnsupportedSql extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// @param message a sentence that says what to write instead
  UnsupportedSql(String message) {
    super(message, null, false, false);
  }
}
