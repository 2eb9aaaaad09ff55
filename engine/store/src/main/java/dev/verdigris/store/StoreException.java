package dev.verdigris.store;

import org.jspecify.annotations.Nullable;

/// Thrown when the store cannot run a request for a reason unrelated to the request itself. The
/// database is unchanged.
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Why the request failed.
  public enum Reason {
    /// The queue is full. A later retry may succeed.
    BUSY,
    /// The deadline passed while the request was queued.
    DEADLINE,
    /// The query was interrupted because its read snapshot prevented the truncation of a
    /// write-ahead log that had exceeded its limit.
    SNAPSHOT_TOO_OLD,
    /// The store is closed or [rejects writes]`Store.rejectWrites`, or its writer has stopped because
    /// of a bug or an unusable database.
    CLOSED
  }

  private final Reason reason;

  public StoreException(Reason reason, String message) {
    this(reason, message, null);
  }

  public StoreException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  public boolean isRetryable() {
    return reason == Reason.BUSY;
  }
}
