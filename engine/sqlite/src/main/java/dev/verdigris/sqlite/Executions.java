package dev.verdigris.sqlite;

import org.jspecify.annotations.Nullable;

/// Numbers the statement executions of a [Connection], and reports those that fail. Statements that a
/// SQL function runs belong to the execution that called the function.
final class Executions {
  private long lastId;
  private long currentId;
  private Connection.@Nullable FailureListener failureListener;

  long lastId() {
    return lastId;
  }

  /// Returns 0 if no statement is running.
  long currentId() {
    return currentId;
  }

  void onFailure(Connection.@Nullable FailureListener listener) {
    failureListener = listener;
  }

  /// Returns the ID for a statement that starts now.
  long begin() {
    return currentId != 0 ? currentId : ++lastId;
  }

  /// @return the previously current execution
  long enter(long id) {
    long outer = currentId;
    currentId = id;
    return outer;
  }

  void reportFailure(long id, boolean mayWrite) {
    Connection.FailureListener listener = failureListener;
    if (listener != null) {
      listener.failed(id, mayWrite);
    }
  }
}
