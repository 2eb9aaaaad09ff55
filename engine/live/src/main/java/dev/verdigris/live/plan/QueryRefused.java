package dev.verdigris.live.plan;

/// A query that cannot be live, as its result changes without a write. The message says what to
/// write instead.
public final class QueryRefused extends RuntimeException {
  private static final long serialVersionUID = 1;

  QueryRefused(String message) {
    super(message);
  }
}
