package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.TableRef;
import java.util.List;
import java.util.SortedMap;

/// The write side of tombstone garbage collection: removes tombstones, and stores the [GcMarks] that
/// take their place.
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

  /// Stores marks, so that the next scan can remove the tombstones that they cover.
  public void mark(Reaper.Marks marks) {
    if (!marks.horizon().isEmpty()) {
      transactions.inTransaction(() -> {
        engine.gcMarks().stopAwaitingVersions(); // They may have been lost with their only copy.
        engine.gcMarks().raiseInitialLengths(marks.lengths());
        engine.gcMarks().markLamportTime(Timestamp.ZERO);
        new GcMarks(engine.sql()).raise(marks.horizon());
      });
    }
  }

  /// See [dev.verdigris.deletion.LocalRows#begin].
  public List<TableRef> beginComparison(
      InitialLengths lengths, Timestamp lamportTime, SortedMap<ActorId, RangeSet> missing) {
    transactions.inTransaction(() -> {
      engine.gcMarks().adoptInitialLengths(lengths, missing);
      engine.gcMarks().markLamportTime(lamportTime);
    });
    return engine.tables().all().stream()
        .map(table -> new TableRef(table.identity(), table.keys().size()))
        .toList();
  }

  /// See [dev.verdigris.deletion.LocalRows#finish].
  public void finishComparison(GcHorizon horizon) {
    transactions.inTransaction(() -> {
      var marks = new GcMarks(engine.sql());
      marks.raise(horizon);
      marks.setComparing(false);
    });
  }

  /// Runs one step of a scan on the write connection.
  public Reaper.ScanResult scan(Reaper.Position from, int clocksMax, Reaper.Rules rules) {
    return new Reaper(engine.sql()).scan(from, clocksMax, rules);
  }

  /// Removes the tombstones that a scan has found and returns their number.
  public int remove(Reaper.ScanResult found) {
    int[] removed = {0};
    transactions.inTransaction(() -> removed[0] = engine.reap(found));
    return removed[0];
  }

  /// Scans all clocks and removes the tombstones that `rules` allow. A tombstone that the marks
  /// do not cover yet is kept until the next call.
  ///
  /// @return the number of tombstones removed
  public long removeAll(Reaper.Rules rules) {
    var reaper = new Reaper(engine.sql());
    long removed = 0;
    Reaper.Marks marks = Reaper.Marks.NONE;
    Reaper.Position position = Reaper.Position.START;
    while (position != null) {
      Reaper.ScanResult found = reaper.scan(position, CLOCKS_PER_STEP, rules);
      removed += found.isEmpty() ? 0 : remove(found);
      marks = marks.plus(found.marks());
      position = found.next();
    }
    mark(marks);
    return removed;
  }
}
