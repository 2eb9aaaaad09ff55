package dev.verdigris.sim;

import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.fault.FaultInjector;
import dev.verdigris.sim.network.Bandwidth;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The temporary faults of a [SystemCluster]. One whose duration is null lasts until [#endUnlimited], however
/// much time is skipped meanwhile.
public final class ClusterFaults {
  private final SystemCluster cluster;
  private final World world;
  private final InterruptedSyncs interruptions;
  private final List<Runnable> unlimited = new ArrayList<>();
  private long lastEndNanos;

  ClusterFaults(SystemCluster cluster, InterruptedSyncs interruptions) {
    this.cluster = cluster;
    this.interruptions = interruptions;
    world = cluster.world;
  }

  /// Injects a fault that affects random links or hosts.
  public void inject(Fault fault, Duration duration, long seed) {
    var hosts =
        new HostFaults(world, host -> cluster.crash(host.index), host -> cluster.start(host.index));
    new FaultInjector(world.schedule, world.network, hosts, duration)
        .begin(fault, new SeededRandom(seed));
    undoAfter(duration, () -> {});
  }

  /// Cuts the links between the hosts of a group and all others, including hosts that join later.
  public void partition(IntPredicate isInGroup, @Nullable Duration duration) {
    int hosts = world.network.latencyModel().hosts();
    var links = new ArrayList<int[]>();
    for (int from = 0; from < hosts; from++) {
      for (int to = 0; to < hosts; to++) {
        if (isInGroup.test(from) != isInGroup.test(to)) {
          links.add(new int[] {from, to});
          world.network.cut(from, to);
        }
      }
    }
    undoAfter(duration, () -> links.forEach(link -> world.network.restore(link[0], link[1])));
  }

  /// Limits the rate at which each host sends. The end of any such fault ends the limit.
  public void limitBandwidth(Bandwidth bandwidth, Duration duration) {
    world.network.setBandwidth(bandwidth);
    undoAfter(duration, () -> world.network.setBandwidth(Bandwidth.UNLIMITED));
  }

  /// Starts a node that is down.
  public void startAfter(int host, @Nullable Duration duration) {
    undoAfter(duration, () -> cluster.start(host));
  }

  /// Makes a node park some remote versions, and reject some local writes.
  public void rejectChanges(int host, Duration duration) {
    FaultyStore store = FaultyStore.of(world.hosts.get(host));
    store.rejectChanges(true);
    undoAfter(duration, () -> store.rejectChanges(false));
  }

  public void interruptSyncs(Duration duration, long seed) {
    undoAfter(duration, interruptions.begin(cluster, seed));
  }

  /// Shifts a host's clock until [#endUnlimited].
  public void shiftClock(int index, Duration by) {
    SimHost host = world.hosts.get(index);
    host.shiftClock(by);
    undoAfter(null, () -> host.shiftClock(by.negated()));
  }

  private void undoAfter(@Nullable Duration duration, Runnable undo) {
    if (duration == null) {
      unlimited.add(undo);
    } else {
      lastEndNanos = Math.max(lastEndNanos, world.schedule.elapsedNanos() + duration.toNanos());
      world.schedule.after(duration, undo);
    }
  }

  public void endUnlimited() {
    List<Runnable> undos = List.copyOf(unlimited);
    unlimited.clear();
    undos.forEach(Runnable::run);
  }

  /// Advances virtual time until all faults have ended, and every host that exists runs its node.
  public void endAll() {
    do {
      endUnlimited();
      world.run(Duration.ofNanos(Math.max(0, lastEndNanos - world.schedule.elapsedNanos())));
      cluster.hosts().forEach(cluster::start);
      world.run(Duration.ofMillis(100));
    } while (lastEndNanos > world.schedule.elapsedNanos()
        || !unlimited.isEmpty()
        || cluster.nodes().size() < cluster.hosts().size());
  }
}
