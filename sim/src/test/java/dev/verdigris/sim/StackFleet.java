package dev.verdigris.sim;

import dev.verdigris.discovery.model.Instance;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sim.DiscoveryInstance.Kind;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Runs the whole node and the discovery engine on each host, up to the catalog's ranking. The hosts
/// share one copy of the tables, so rows are not replicated.
final class StackFleet implements FaultFleet {
  private final DiscoverySharedTables tables = new DiscoverySharedTables();
  private final DiscoveryCluster cluster;
  private final FaultNetwork network;
  private Runnable endCut = () -> {};

  StackFleet(int size, long seed) {
    var archive = new TransactionArchive();
    cluster =
        new DiscoveryCluster(
            size, seed, (_, actor) -> new ModelStore(actor, archive, List.of()), _ -> tables);
    network = new FaultNetwork(size, cluster.world.schedule, new SplittableRandom(seed));
    cluster.faultNetwork = network;
    Timestamp generation = new HybridClock(cluster.world::trueUnixNanos).now();
    var members = new ArrayList<PersistedMember>();
    for (DiscoveryHost host : cluster.hosts) {
      var identity =
          new Identity(host.machine.actor, host.machine.address, generation, ClusterId.DEFAULT);
      members.add(new PersistedMember(new MemberUpdate(identity, 0, Liveness.ALIVE), null));
      cluster.add(
                  new DiscoveryInstance(
                      host, "web", "web", Kind.HTTP, host.address, 80, Duration.ofSeconds(10)))
              .isInFile =
          true;
      host.loss = FaultNetwork.LOSS / 2; // for probes; both ends count
    }
    cluster.world.hosts.forEach(machine -> machine.store.saveMembers(members));
    IntStream.range(0, size).forEach(this::start);
    cluster.world.run(Duration.ofSeconds(8));
    tables.publish();
  }

  private DiscoveryAgent agentOf(int host) {
    return Objects.requireNonNull(cluster.hosts.get(host).agent);
  }

  @Override
  public Schedule schedule() {
    return cluster.world.schedule;
  }

  @Override
  public FaultNetwork network() {
    return network;
  }

  @Override
  public void cut(int below, int from) {
    endCut.run();
    network.cut(below, from);
    endCut =
        cluster.cut(
            cluster.hosts.subList(0, below),
            cluster.hosts.subList(from, cluster.hosts.size()),
            true,
            true);
  }

  @Override
  public void start(int host) {
    network.setListening(host, true);
    cluster.start(cluster.hosts.get(host));
  }

  @Override
  public void stop(int host) {
    cluster.stop(cluster.hosts.get(host), false, () -> network.setListening(host, false));
  }

  @Override
  public void powerOff(int host) {
    network.setListening(host, false);
    cluster.powerOff(cluster.hosts.get(host));
  }

  @Override
  public void pause(int host, Duration duration) {
    cluster.pause(cluster.hosts.get(host), DiscoveryHost.State.RUNNING, duration);
  }

  @Override
  public IntPredicate answersOf(int host) {
    var names = new HashSet<String>();
    for (Instance each : agentOf(host).catalog.service("web").available(null, false)) {
      names.add(each.node().name());
    }
    return owner -> names.contains(cluster.hosts.get(owner).name);
  }

  @Override
  public long probesOf(int host) {
    return agentOf(host).probes.connections;
  }

  @Override
  public void close() {
    cluster.close();
    tables.close();
    if (!cluster.bugs.isEmpty()) {
      throw cluster.bugs.getFirst();
    }
  }
}
