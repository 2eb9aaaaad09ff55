package dev.verdigris.crr.reap;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.HostOwnedTables;
import dev.verdigris.crr.versions.LamportClock;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.verify.InitialLengths;
import java.util.SortedMap;
import java.util.TreeMap;

/// Raises the [GcMarks] that local writes depend on, and updates the capture triggers to match. Works
/// within the caller's transaction.
public final class GcMarkUpdater {
  private final EngineSql sql;
  private final Tables tables;
  private final ReplicationObjects objects;
  private final LamportClock lamportClock;
  private final Runnable refreshTables;

  /// @param refreshTables reloads changed tables, and clears the caches that depend on them
  public GcMarkUpdater(
      EngineSql sql,
      Tables tables,
      ReplicationObjects objects,
      LamportClock lamportClock,
      Runnable refreshTables) {
    this.sql = sql;
    this.tables = tables;
    this.objects = objects;
    this.lamportClock = lamportClock;
    this.refreshTables = refreshTables;
  }

  /// Raises the causal lengths for rows that have no clock yet. If any changes, so does the schema version.
  public void raiseInitialLengths(InitialLengths lengths) {
    refreshTables.run();
    InitialLengths before = tables.initialLengths();
    if (new GcMarks(sql).raise(lengths)) {
      tables.load();
      tables.present().stream()
          .filter(table -> table.initialCausalLength() > before.of(table.identity()))
          .forEach(objects::recreateTriggers);
      reloadMarks();
    }
  }

  /// Records a peer's initial causal lengths, and uses them once the [AwaitedVersions] have arrived.
  /// A host's own catalog rows do not wait, because they should replace any others.
  public void adoptInitialLengths(InitialLengths lengths, SortedMap<ActorId, RangeSet> missing) {
    var hostOwned = new TreeMap<>(lengths.byTable());
    hostOwned.keySet().removeIf(table -> !HostOwnedTables.contains(table));
    raiseInitialLengths(new InitialLengths(1, hostOwned));
    if (new GcMarks(sql).adopt(lengths)) {
      reloadMarks();
    }
    if (tables.haveDeferredLengths()) {
      new AwaitedVersions(sql).add(missing);
      checkAwaitedVersions();
    }
  }

  /// Starts to use the adopted initial causal lengths if no version is awaited. Call it after saving the version vector.
  public void checkAwaitedVersions() {
    if (tables.haveDeferredLengths() && new AwaitedVersions(sql).removeArrived()) {
      stopAwaitingVersions();
    }
  }

  /// Starts to use the adopted initial causal lengths.
  public void stopAwaitingVersions() {
    new AwaitedVersions(sql).clear();
    raiseInitialLengths(new GcMarks(sql).knownLengths());
  }

  private void reloadMarks() {
    // Other connections reload their tables only if the schema version changes, also for an
    // absent table.
    sql.connection().exec("CREATE VIEW __vg_reload AS SELECT 1; DROP VIEW __vg_reload");
    tables.invalidate();
    refreshTables.run();
    sql.connection().clearStatementCache(); // compiled with the old triggers
  }

  /// Stores a Lamport time that no collected deletion exceeds, so that later writes follow those too.
  ///
  /// @param ofPeer the same mark of a peer whose horizon this node adopts, or zero
  public void markLamportTime(Timestamp ofPeer) {
    lamportClock.observe(ofPeer);
    new GcMarks(sql).raiseLamportTime(lamportClock.latest());
  }
}
