package dev.verdigris.crr;

import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.time.HybridClock;
import org.jspecify.annotations.Nullable;

/// The [Epoch] in which this process writes, which also selects the slots of its generated keys.
/// It is renewed after each [pause][dev.verdigris.time.PauseDetector], so that copies of a running
/// process share neither.
public final class LocalEpoch {
  private final EpochTable table;
  private final KeyGenerator keys;
  private final HybridClock clock;
  private final ActorId actor;
  private final long initialId;
  private EpochState.Current current;

  /// The ID for the next version. It differs from that of [#current] until the first write after a
  /// pause.
  private long nextId;

  private long pauseToken;

  /// Whether the running transaction has stored the ID, which must therefore not change.
  private boolean isPinned;

  /// @param random differs between any two processes, also on copies of one database
  LocalEpoch(EpochTable table, KeyGenerator keys, HybridClock clock, ActorId actor, long random) {
    this.table = table;
    this.keys = keys;
    this.clock = clock;
    this.actor = actor;
    long previousId = Epoch.LEGACY_ID;
    for (Epoch epoch : table.loadLocal()) {
      keys.addEpoch(epoch);
      previousId = epoch.id();
    }
    Timestamp now = clock.wallTime();
    initialId = Epoch.nextId(previousId, now, random ^ now.ntp64());
    nextId = initialId;
    current = new EpochState.Current(initialId, table.localHead() + 1);
    keys.beginEpoch(initialId);
    keys.beforeEachKey(this::renewIfPaused);
  }

  public EpochState.Current current() {
    return current;
  }

  /// Returns the ID that [#add] will use for the running transaction.
  public long pinId() {
    renewIfPaused();
    isPinned = true;
    return nextId;
  }

  /// Reverts [#pinId] when the transaction has ended.
  public void unpin() {
    isPinned = false;
  }

  /// Adds a version to the epoch, within its transaction and before it is logged.
  ///
  /// @return the epoch, if this is its first version and it is not the first of this process
  public EpochState.@Nullable Current add(DbVersion version) {
    if (!isPinned) {
      renewIfPaused();
    }
    if (nextId == current.id() && version.value() > current.first()) {
      return null;
    }
    // After a rollback, the first version is used again, and so may be earlier ones of its group.
    current = new EpochState.Current(nextId, version.value());
    table.open(current.id(), current.first());
    return nextId == initialId ? null : current;
  }

  private void renewIfPaused() {
    long token = clock.pauses().tick();
    if (token != pauseToken) {
      pauseToken = token;
      // The original of this copy may still use the previous slots.
      keys.addEpoch(new Epoch(actor, current.id(), current.first(), current.first()));
      nextId = Epoch.nextId(current.id(), clock.wallTime(), token);
      keys.beginEpoch(nextId);
    }
  }
}
