package dev.verdigris.sqlite;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns the result codes of a [Connection] into exceptions that name the cause.
final class ConnectionErrors {
  /// The errno for "Read-only file system" on Linux and macOS.
  private static final int EROFS = 30;

  private final ConnectionHandle handle;
  private final UpcallFailures upcallFailures;
  private @Nullable Consumer<SqliteException> corruptionListener;
  private volatile @Nullable String abortReason;

  ConnectionErrors(ConnectionHandle handle, UpcallFailures upcallFailures) {
    this.handle = handle;
    this.upcallFailures = upcallFailures;
  }

  void onCorruption(Consumer<SqliteException> listener) {
    corruptionListener = listener;
  }

  /// Thread-safe.
  void explainAbort(@Nullable String reason) {
    abortReason = reason;
  }

  void check(int result) {
    if (result != ResultCode.OK) {
      throw failure(result);
    }
  }

  /// Creates an exception with SQLite's error message. If a callback threw an `Error`, throws that
  /// instead.
  SqliteException failure(int result) {
    Throwable thrown = upcallFailures.take();
    if (thrown instanceof Error error) {
      throw error;
    }
    long db = handle.require();
    if ((result & 0xFF) == ResultCode.IOERR && Native.systemErrno(db) == EROFS) {
      // The kernel has remounted the file system read-only, for example after a disk error. SQLite
      // would only report the write or sync that happened to fail.
      return new SqliteException(
          ResultCode.READONLY, "the disk has become read-only", SqliteException.NO_OFFSET, thrown);
    }
    String reason = abortReason;
    if (reason != null && (result == ResultCode.INTERRUPT || result == ResultCode.TOOBIG)) {
      return new SqliteException(
          ResultCode.INTERRUPT, "interrupted: " + reason, SqliteException.NO_OFFSET, thrown);
    }
    boolean hasDetailedMessage =
        (result & 0xFF) != ResultCode.MISUSE && (result & 0xFF) != ResultCode.NOMEM;
    String message = hasDetailedMessage ? Native.errorMessage(db) : Native.errorText(result);
    var failure = new SqliteException(result, message, Native.errorOffset(db), thrown);
    if (corruptionListener != null && failure.isCorruption()) {
      corruptionListener.accept(failure);
    }
    return failure;
  }
}
