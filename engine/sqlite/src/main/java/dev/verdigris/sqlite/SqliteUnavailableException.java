package dev.verdigris.sqlite;

/// Thrown when no usable SQLite library is found. The message lists each location tried and why it
/// failed.
public final class SqliteUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  SqliteUnavailableException(String message) {
    super(message);
  }

  SqliteUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
