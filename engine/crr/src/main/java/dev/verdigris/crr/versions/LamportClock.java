package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Timestamp;
import dev.verdigris.time.HybridClock;
import dev.verdigris.wire.ContextCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Assigns the [Lamport times][CausalContext#lamportTimeOf] of local transactions.
///
/// The hybrid clock ignores timestamps that are too far ahead, because retention periods and keys
/// depend on it. This clock follows every timestamp, and serves only to prove concurrency.
public final class LamportClock {
  /// The key in `__vg_state` that marks a database whose whole log has been searched for times.
  private static final String SEARCHED_KEY = "lamport time searched";

  private final EngineSql sql;
  private Timestamp latest = Timestamp.ZERO;
  private @Nullable HybridClock hybridClock;

  /// Creates a clock at zero; call [#resume] before using it.
  public LamportClock(EngineSql sql) {
    this.sql = sql;
  }

  /// Advances the clock past all that a database has applied. A version that has left the log was
  /// overwritten by a later one, or has left its time in the [GcMarks].
  ///
  /// An actor's last version has its latest time, unless a release up to 0.5.0 wrote with a clock
  /// that was ahead and then corrected. Such a time is also kept in the marks.
  public void resume() {
    observe(new GcMarks(sql).lamportTime());
    sql.query(
            "SELECT ts, context FROM __vg_site CROSS JOIN __vg_log ON site = ordinal AND version ="
                + " (SELECT max(version) FROM __vg_log WHERE site = ordinal)")
        .forEach(row ->
            observe(
                CausalContext.lamportTimeOf(
                    new Timestamp(row.columnLong(0)), ContextCodec.decode(row.columnBlob(1)))));
    if (!sql.state(SEARCHED_KEY).exist()) {
      searchWholeLog();
    }
  }

  private void searchWholeLog() {
    Timestamp found =
        sql.query("SELECT ts FROM __vg_log ORDER BY ts < 0 DESC, ts DESC LIMIT 1") // unsigned
            .firstOr(Timestamp.ZERO, row -> new Timestamp(row.columnLong(0)));
    if (found.isAfter(latest)) {
      latest = found;
      new GcMarks(sql).raiseLamportTime(found);
    }
    sql.run("INSERT INTO __vg_state VALUES ('" + SEARCHED_KEY + "', 1)");
  }

  /// Sets the clock by which [#observeMerged] recognizes timestamps from the future.
  public void begin(HybridClock clock) {
    hybridClock = clock;
  }

  /// Advances the clock to the time of a version that the current transaction merges.
  public void observeMerged(Timestamp timestamp, @Nullable CausalContext context) {
    observe(CausalContext.lamportTimeOf(timestamp, context));
    if (hybridClock != null && hybridClock.isBehind(timestamp, HybridClock.DRIFT_MAX)) {
      new GcMarks(sql).raiseLamportTime(timestamp);
    }
  }

  /// Advances the clock to the time of an applied transaction.
  public void observe(Timestamp lamportTime) {
    if (lamportTime.isAfter(latest)) {
      latest = lamportTime;
    }
  }

  /// Returns a time that no applied transaction exceeds.
  public Timestamp latest() {
    return latest;
  }

  /// Assigns the next time to a local transaction, and returns the context to store with it.
  ///
  /// @param replaced the writes that it has replaced, or null if they are unknown
  public @Nullable CausalContext stamp(
      Timestamp timestamp, @Nullable CausalContext replaced, boolean ignoresForeignKeys) {
    boolean isBehind = !timestamp.isAfter(latest);
    latest = isBehind ? new Timestamp(latest.ntp64() + 1) : timestamp;
    if (!isBehind && (replaced == null || !ignoresForeignKeys)) {
      return replaced;
    }
    CausalContext known = replaced != null ? replaced : new CausalContext(latest, List.of());
    return known.annotated(isBehind ? latest : Timestamp.ZERO, ignoresForeignKeys);
  }
}
