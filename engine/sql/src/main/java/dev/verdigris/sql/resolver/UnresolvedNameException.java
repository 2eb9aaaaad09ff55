package dev.verdigris.sql.resolver;

/// Thrown when a name in a query is unknown or ambiguous. The message matches SQLite's.
public final class UnresolvedNameException extends RuntimeException {
  private static final long serialVersionUID = 1;

  UnresolvedNameException(String message) {
    super(message);
  }
}
