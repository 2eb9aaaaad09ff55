package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.model.DbVersion;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.store.Commit;
import dev.verdigris.versionvector.PendingVersionVector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The write side of tombstone garbage collection: removes tombstones, and raises the causal length
/// at which new rows start so that they win over any tombstone that was removed.
public final class TombstoneCollector {
  /// The number of row clocks that one step scans, which takes a few milliseconds.
  public static final int CLOCKS_PER_STEP = 1_000;

  private final TransactionManager transactions;
  private final Engine engine;

  TombstoneCollector(TransactionManager transactions, Engine engine) {
    this.transactions = transactions;
    this.engine = engine;
  }

  public TombstoneGcState loadState() {
    return engine.loadGcState();
  }

  public void saveState(TombstoneGcState state) {
    transactions.inTransaction(() -> engine.saveGcState(state));
  }

  /// Returns the causal length given to a row for which no clock exists.
  public long initialCausalLength() {
    return engine.initialCausalLength();
  }

  /// Raises the initial causal length. Does nothing if it is already at least `causalLength`.
  public void raiseInitialCausalLength(long causalLength) {
    transactions.inTransaction(
        () -> {
          if (engine.raiseInitialCausalLength(causalLength)) {
            // Cached statements were compiled with the old triggers.
            transactions.connection().clearStatementCache();
          }
        });
  }

  /// The result of one call to [#upgradeLocalRows].
  ///
  /// @param commit the version that was written, or null if no row needed an upgrade
  /// @param next where the next step starts, or null if the scan is complete
  public record UpgradeStep(@Nullable Commit commit, Reaper.@Nullable Position next) {}

  /// Scans one batch of rows. Rewrites, as a local transaction, those that only this node has
  /// written and whose causal length is below [#initialCausalLength].
  public UpgradeStep upgradeLocalRows(Reaper.Position from) {
    transactions.begin();
    boolean committed = false;
    try {
      engine.refresh();
      PendingVersionVector pending = transactions.versionVector().beginTransaction();
      DbVersion version = pending.get(transactions.actor()).head().next();
      engine.beginCapture(version);
      Reaper.Position next;
      try {
        next = engine.upgradeCausalLengths(from, CLOCKS_PER_STEP);
      } finally {
        engine.endCapture();
      }
      Commit commit = transactions.recordVersion(pending, version, true);
      transactions.commit();
      transactions.versionVector().publish(pending);
      committed = true;
      return new UpgradeStep(commit, next);
    } finally {
      transactions.rollbackUnless(committed);
    }
  }

  /// Runs all steps of [#upgradeLocalRows] and returns the versions that they wrote.
  public List<Commit> upgradeAllLocalRows() {
    var commits = new ArrayList<Commit>();
    Reaper.Position position = Reaper.Position.START;
    while (position != null) {
      UpgradeStep step = upgradeLocalRows(position);
      if (step.commit() != null) {
        commits.add(step.commit());
      }
      position = step.next();
    }
    return commits;
  }

  /// Removes the tombstones that a scan has found and returns their number.
  public int remove(Reaper.ScanResult found) {
    int[] removed = {0};
    transactions.inTransaction(() -> removed[0] = engine.reap(found));
    return removed[0];
  }

  /// Scans all clocks and removes the tombstones that `rules` allow. A tombstone with a higher
  /// causal length than any removed before is kept until the next call.
  ///
  /// @return the number of tombstones removed
  public long removeAll(Reaper.Rules rules) {
    var reaper = new Reaper(engine.sql());
    long removed = 0;
    long maxCausalLength = 0;
    Reaper.Position position = Reaper.Position.START;
    while (position != null) {
      Reaper.ScanResult found = reaper.scan(position, CLOCKS_PER_STEP, rules);
      removed += found.isEmpty() ? 0 : remove(found);
      maxCausalLength = Math.max(maxCausalLength, found.maxCausalLength());
      position = found.next();
    }
    raiseInitialCausalLength(maxCausalLength + 1);
    return removed;
  }
}
