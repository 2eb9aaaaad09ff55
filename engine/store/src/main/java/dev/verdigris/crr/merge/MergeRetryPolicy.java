package dev.verdigris.crr.merge;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.SqliteException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How carefully a batch of versions is merged. One per batch; it grows with every failed attempt,
/// so that there is a last one.
///
/// Nearly every version can be merged, and a savepoint around each would make SQLite copy every
/// page that the batch touches once more. So the first attempt has none. When a version fails, the
/// transaction is rolled back and the batch begun anew with savepoints, which undo what cannot be
/// merged and leave the rest alone. A version that ends the whole transaction, as `RAISE(ROLLBACK)`
/// in a user's trigger does, is set aside: the next attempt parks it without trying.
///
/// In the first attempt SQLite may also check the references between replicated rows: to have it
/// leave them means to have all statements compiled anew, and mostly a row comes after its parent.
public final class MergeRetryPolicy {
  /// Names a version.
  private record Version(ActorId actor, DbVersion number) {}

  private final Map<Version, String> setAside = new HashMap<>();
  private boolean savepoints;

  /// Without savepoints.
  public static MergeRetryPolicy none() {
    return new MergeRetryPolicy();
  }

  /// With savepoints from the start, as failures are to be expected.
  public static MergeRetryPolicy savepoints() {
    var caution = new MergeRetryPolicy();
    caution.savepoints = true;
    return caution;
  }

  private MergeRetryPolicy() {}

  boolean hasSavepoints() {
    return savepoints;
  }

  /// Whether references between replicated rows must not be checked.
  public boolean leavesReferences() {
    return savepoints;
  }

  /// Why a version is to be parked untried; null if it is to be tried.
  @Nullable String reasonToPark(ActorId actor, DbVersion version) {
    return setAside.isEmpty() ? null : setAside.get(new Version(actor, version));
  }

  /// Makes the next attempt come further than one that could not be committed.
  ///
  /// A plain table may refer to replicated rows in a way that SQLite looks at only then. Which
  /// version took such a row away shows with savepoints.
  ///
  /// @return false if it would end in the same way
  public boolean learn(SqliteException failed) {
    boolean further = failed.isConstraint() && !savepoints;
    savepoints |= further;
    return further;
  }

  /// Makes the next attempt come further than the one that ended so.
  public void learn(AttemptFailed failed) {
    if (failed.endedTransaction()) {
      setAside.put(new Version(failed.actor(), failed.version()), failed.reason());
    } else {
      savepoints = true;
    }
  }
}
