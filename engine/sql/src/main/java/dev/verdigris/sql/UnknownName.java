package dev.verdigris.sql;

/// A name in a query that stands for nothing, or for more than one thing. The message is SQLite's.
public final class UnknownName extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Span span;

  UnknownName(String message, Span span) {
    super(message);
    this.span = span;
  }

  /// Where it is written.
  public Span span() {
    return span;
  }
}
