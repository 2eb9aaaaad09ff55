package dev.verdigris.sim;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.store.database.Replica;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Collects the tombstones of one database in small steps. Each run stops in the middle of a scan, so that
/// writes, merges and crashes come between a step's scan and its removals, as in a large database.
final class SteppedCollection {
  private static final int CLOCKS_PER_STEP = 2;

  /// About as many as a whole scan takes.
  private static final int STEPS_MAX = 24;

  private final RandomGenerator random;
  private Reaper.@Nullable ScanResult suspended;
  private Reaper.Marks marks = Reaper.Marks.NONE;
  private boolean hasRemovedAfterSuspension;

  SteppedCollection(RandomGenerator random) {
    this.random = random;
  }

  /// Completes the suspended scan, and begins the next.
  void run(Replica replica, Reaper.Rules rules) {
    while (suspended != null) {
      hasRemovedAfterSuspension |= step(replica, rules) > 0;
    }
    suspended = replica.scanTombstones(Reaper.Position.START, CLOCKS_PER_STEP, rules);
    for (int left = random.nextInt(STEPS_MAX); left > 0; left--) {
      step(replica, rules);
    }
  }

  /// @return the number of tombstones removed
  private int step(Replica replica, Reaper.Rules rules) {
    Reaper.ScanResult found = suspended;
    if (found == null) {
      return 0;
    }
    int removed = found.isEmpty() ? 0 : replica.reapScanned(found);
    marks = marks.plus(found.marks());
    Reaper.Position next = found.next();
    if (next == null) {
      replica.markCollectable(marks);
      reset();
    } else {
      suspended = replica.scanTombstones(next, CLOCKS_PER_STEP, rules);
    }
    return removed;
  }

  /// Discards the current scan.
  void reset() {
    suspended = null;
    marks = Reaper.Marks.NONE;
  }

  boolean hasRemovedAfterSuspension() {
    return hasRemovedAfterSuspension;
  }
}
