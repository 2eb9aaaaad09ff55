package dev.verdigris.crr.reap;

/// Thrown when SQLite rejects a configured tombstone filter. Nothing was changed.
public final class InvalidFilterException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String table;

  InvalidFilterException(String table, String message, Throwable cause) {
    super(message, cause);
    this.table = table;
  }

  public String table() {
    return table;
  }
}
