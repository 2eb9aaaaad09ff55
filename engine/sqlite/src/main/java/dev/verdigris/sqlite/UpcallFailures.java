package dev.verdigris.sqlite;

import org.jspecify.annotations.Nullable;

/// Stores the throwable of a failed callback until the enclosing call into SQLite returns, because
/// C can only propagate a code and a message. Also tracks the connection's callback nesting depth.
final class UpcallFailures {
  private @Nullable Throwable pending;
  private int depth;

  void enter() {
    depth++;
  }

  void leave() {
    depth--;
  }

  /// Returns whether a callback is running, in which case SQLite's objects must not be freed.
  boolean isInCallback() {
    return depth > 0;
  }

  void record(Throwable thrown) {
    pending = thrown;
  }

  @Nullable Throwable take() {
    Throwable thrown = pending;
    pending = null;
    return thrown;
  }

  static String message(Throwable thrown) {
    String message = thrown.getMessage();
    return message == null ? thrown.getClass().getName() : message;
  }
}
