package dev.verdigris.crr.merge;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;

/// Thrown when a version fails to merge and its writes cannot be separated from the rest of the
/// batch. The caller must roll back, update the [MergeRetryPolicy], and retry the batch.
public final class MergeAttemptException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient ActorId actor;
  private final transient DbVersion version;
  private final boolean endedTransaction;

  MergeAttemptException(ActorId actor, DbVersion version, String reason, boolean endedTransaction) {
    super(reason);
    this.actor = actor;
    this.version = version;
    this.endedTransaction = endedTransaction;
  }

  ActorId actor() {
    return actor;
  }

  DbVersion version() {
    return version;
  }

  String reason() {
    return String.valueOf(getMessage());
  }

  /// Returns whether the version made SQLite roll back the transaction.
  boolean endedTransaction() {
    return endedTransaction;
  }
}
