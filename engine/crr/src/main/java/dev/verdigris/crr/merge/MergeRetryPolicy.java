package dev.verdigris.crr.merge;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.SqliteException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides how defensively one batch of versions is merged. Each failed attempt makes the policy
/// stricter, so the retries terminate.
///
/// Nearly every version merges successfully, and a savepoint per version would make SQLite copy
/// every modified page once more, so the first attempt uses none. If a version fails, the
/// transaction is rolled back and the batch is retried with savepoints, which undo only the failing
/// versions. If a trigger aborts the whole transaction, the next attempt
/// [skips it][dev.verdigris.crr.tables.TriggerRollbacks]. If the version aborts that one too, it is parked.
///
/// The first attempt also leaves foreign key checks enabled, because disabling them recompiles all
/// statements and a row usually arrives after its parent.
public final class MergeRetryPolicy {
  /// Identifies a version.
  private record Version(ActorId actor, DbVersion number) {}

  private final Map<Version, String> reasonsToPark = new HashMap<>();
  private boolean savepoints;

  /// Returns a policy that starts without savepoints.
  public static MergeRetryPolicy optimistic() {
    return new MergeRetryPolicy();
  }

  /// Returns a policy that uses savepoints from the start, for batches that are likely to fail.
  public static MergeRetryPolicy withSavepoints() {
    var policy = new MergeRetryPolicy();
    policy.savepoints = true;
    return policy;
  }

  private MergeRetryPolicy() {}

  boolean hasSavepoints() {
    return savepoints;
  }

  /// Returns whether foreign keys between replicated rows must not be checked.
  public boolean disablesForeignKeys() {
    return savepoints;
  }

  /// Returns the reason to park a version without trying it, or null to try it.
  @Nullable String reasonToPark(ActorId actor, DbVersion version) {
    return reasonsToPark.isEmpty() ? null : reasonsToPark.get(new Version(actor, version));
  }

  /// Adjusts the policy after a failed commit.
  ///
  /// A local table may have a deferred foreign key to replicated rows, which SQLite checks only at
  /// commit. Savepoints reveal which version removed the parent row.
  ///
  /// @return false if a retry would fail in the same way
  public boolean escalate(SqliteException failure) {
    boolean canRetry = failure.isConstraint() && !savepoints;
    savepoints |= canRetry;
    return canRetry;
  }

  /// Adjusts the policy so that the next attempt gets past this failure.
  public void escalate(MergeAttemptException failure) {
    if (failure.endedTransaction()) {
      reasonsToPark.put(new Version(failure.actor(), failure.version()), failure.reason());
    } else {
      savepoints = true;
    }
  }
}
