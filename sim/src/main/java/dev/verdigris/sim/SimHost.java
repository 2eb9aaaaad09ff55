package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.sim.check.InvariantChecker;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.WallClock;
import java.time.Duration;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state that survives a process restart: the database, the wall clock and the address.
final class SimHost {
  private static final int PORT = 8787;
  private static final int INDEX_MASK = 0xff_ffff;

  final int index;
  ActorId actor;
  final NodeAddress address;
  final HostStore store;

  /// Checks invariants across all of the host's processes.
  final InvariantChecker checker;

  Duration commitDelay = Duration.ZERO;
  double applyFailureRate;

  /// If set, a transaction of several rows is read back for its broadcast this long after its commit,
  /// when later ones may have overwritten it.
  @Nullable Duration readBackDelay;

  /// The time between the broadcasts of two chunks of a transaction, during which the host can fail.
  Duration chunkInterval = Duration.ZERO;

  /// Whether the host is gone for good.
  boolean isDestroyed;

  /// Whether the host's processes get CPU time only intermittently.
  boolean isStarved;

  /// The process gets no CPU time until this moment.
  long pausedUntilNanos;

  /// The number of processes started so far.
  int processCount;

  /// The last version of the actor when the current process started.
  long initialHead;

  /// The marker in the lock file: if set, the next process starts as a new actor, and the previous
  /// one keeps its versions up to this one.
  @Nullable Long actorEndsAfter;

  private final WallClock trueTime;
  private long clockErrorNanos;
  private @Nullable SimProcess process;

  SimHost(int index, ActorId actor, HostStore store, InvariantChecker checker, WallClock trueTime) {
    this.index = index;
    this.actor = actor;
    this.store = store;
    this.checker = checker;
    this.trueTime = trueTime;
    address = addressOf(index);
  }

  static NodeAddress addressOf(int index) {
    return NodeAddress.of(
        new byte[] {10, (byte) (index >> 16), (byte) (index >> 8), (byte) index}, PORT);
  }

  /// Returns the index of the host with this address, or a negative number for an invalid address.
  static int indexOf(NodeAddress address) {
    int index = (int) (address.low() & INDEX_MASK);
    return address.equals(addressOf(index)) ? index : -1;
  }

  /// Returns the host's wall-clock time, including its clock error.
  long unixNanos() {
    return trueTime.unixNanos() + clockErrorNanos;
  }

  void shiftClock(Duration by) {
    clockErrorNanos += by.toNanos();
  }

  /// Opens the database for a new process.
  void open(HybridClock clock) {
    store.open(clock);
  }

  SortedMap<ActorId, ActorVersions> versionVector() {
    return store.versionVector();
  }

  void setProcess(SimProcess started) {
    process = started;
  }

  /// Kills the process. Committed data is kept.
  void crash() {
    if (process != null) {
      process.kill();
      process = null;
      store.crash();
    }
  }

  /// Gives the database a new actor if the previous one has ended. The host must be down.
  void renewActorIfEnded(Supplier<ActorId> newActor) {
    if (actorEndsAfter != null) {
      actor = newActor.get();
      store.assignNewActor(actor, actorEndsAfter);
      actorEndsAfter = null;
      checker.onDataLoss();
    }
  }

  void close() {
    store.close();
  }

  boolean isUp() {
    return process != null;
  }

  @Nullable SimProcess process() {
    return process;
  }

  @Override
  public String toString() {
    return "node " + index;
  }
}
