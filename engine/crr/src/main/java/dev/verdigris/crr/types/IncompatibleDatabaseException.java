package dev.verdigris.crr.types;

/// Thrown when a file is a valid SQLite database that this program cannot use. The file is
/// unchanged, and the message gives the reason.
public final class IncompatibleDatabaseException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public IncompatibleDatabaseException(String message) {
    super(message);
  }
}
