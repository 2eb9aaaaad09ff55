package dev.verdigris.sql.resolver;

import dev.verdigris.sql.Span;

/// Thrown when a name in a query is unknown or ambiguous. The message matches SQLite's.
public final class UnresolvedNameException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Span span;

  UnresolvedNameException(String message, Span span) {
    super(message);
    this.span = span;
  }

  /// Returns the position of the name.
  public Span span() {
    return span;
  }
}
