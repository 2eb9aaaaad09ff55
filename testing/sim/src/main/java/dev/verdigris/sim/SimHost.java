package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sim.check.InvariantChecker;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.WallClock;
import java.time.Duration;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What outlives a process: the database, the clock on the wall, the address.
final class SimHost {
  private static final int PORT = 8787;
  private static final int INDEX_MASK = 0xff_ffff;

  final int index;
  ActorId actor;
  final NodeAddress address;
  final HostStore store;

  /// Goes on over all lives of the host.
  final InvariantChecker watch;

  Duration commitDelay = Duration.ZERO;
  double failingApplies;

  /// Whether its processes get processor time only now and then.
  boolean isStarved;

  /// Until then the process gets no processor time.
  long pausedUntilNanos;

  /// How many processes have begun.
  int lives;

  private final WallClock trueTime;
  private long clockErrorNanos;
  private @Nullable SimProcess process;

  SimHost(int index, ActorId actor, HostStore store, InvariantChecker watch, WallClock trueTime) {
    this.index = index;
    this.actor = actor;
    this.store = store;
    this.watch = watch;
    this.trueTime = trueTime;
    address = addressOf(index);
  }

  static NodeAddress addressOf(int index) {
    return NodeAddress.of(
        new byte[] {10, (byte) (index >> 16), (byte) (index >> 8), (byte) index}, PORT);
  }

  /// @return the host at an address; negative if there never was one
  static int indexOf(NodeAddress address) {
    int index = (int) (address.low() & INDEX_MASK);
    return address.equals(addressOf(index)) ? index : -1;
  }

  /// The wall clock as the host sees it.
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

  SortedMap<ActorId, ActorVersions> books() {
    return store.books();
  }

  void run(SimProcess begun) {
    process = begun;
  }

  /// Ends the process; what it has committed stays.
  void crash() {
    if (process != null) {
      process.kill();
      process = null;
      store.crash();
    }
  }

  /// As [#crash], but what was merged since the last transaction of its own is gone.
  void losePower() {
    if (process != null) {
      process.kill();
      process = null;
      store.losePower();
      watch.lostMemory();
    }
  }

  /// Sets the database aside and begins another; between two processes.
  void beginAnew(ActorId fresh, long fence) {
    actor = fresh;
    store.beginAnew(fresh, TombstoneGcState.joining(fence, unixNanos() / 1_000_000_000));
    watch.lostMemory();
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
