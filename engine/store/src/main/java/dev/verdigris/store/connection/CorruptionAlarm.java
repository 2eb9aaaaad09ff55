package dev.verdigris.store.connection;

import dev.verdigris.sqlite.SqliteException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the corruption errors of all connections of a store to one listener. Thread-safe.
public final class CorruptionAlarm {
  private @Nullable Consumer<SqliteException> listener;
  private @Nullable SqliteException unreported;

  /// Sets the listener, and passes it the last error that occurred before there was one.
  public synchronized void setListener(Consumer<SqliteException> added) {
    listener = added;
    if (unreported != null) {
      added.accept(unreported);
      unreported = null;
    }
  }

  public synchronized void report(SqliteException failure) {
    if (listener == null) {
      unreported = failure;
    } else {
      listener.accept(failure);
    }
  }
}
