package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import dev.verdigris.sim.SystemCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Ends all faults, and checks that the cluster recovers within the bounds that the manual states.
final class Settlement {
  /// From the end of the faults until all nodes have caught up, know their members and have recovered from forks.
  private static final Duration READY_TIME_MAX = Duration.ofMinutes(3);

  /// From then until all nodes have the same versions, and none is parked, provisional or behind.
  private static final Duration SETTLE_TIME_MAX = Duration.ofMinutes(3);

  /// Of a wait for a living writer, once the nodes are ready. It covers the repair of a stranded version.
  private static final Duration WAIT_TIME_MAX = Duration.ofSeconds(30);

  /// The same after a fork, and with small limits, under which a sync cannot list the versions that it needs.
  private static final Duration LONG_WAIT_TIME_MAX = Duration.ofMinutes(2);

  private static final Duration QUIET_TIME = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int PROBING_HOSTS_MAX = 3;

  private final Clients clients;
  private final SystemCluster cluster;
  private final RoutingApplication routing;
  private final Duration waitTimeout;

  Settlement(Clients clients, RoutingApplication routing, Plan plan) {
    waitTimeout =
        plan.has(Feature.SMALL_LIMITS) || plan.has(Feature.DISK_IMAGES)
            ? LONG_WAIT_TIME_MAX
            : WAIT_TIME_MAX;
    this.clients = clients;
    this.routing = routing;
    cluster = clients.cluster;
  }

  /// Returns when all nodes have the same versions, and have served the tokens of all writes that must survive.
  void settle() {
    clients.journal.add("all faults end");
    cluster.faults().endAll();
    if (cluster.hosts().size() == 1) { // A node without a peer cannot know what it is missing.
      cluster.start(cluster.addHost());
    }
    for (int restarts = 0; !settlesWithoutRestart(); restarts++) {
      if (restarts == cluster.hosts().size()) {
        throw new Violation(Violation.Rule.SETTLES, "nodes keep restarting as new actors");
      }
    }
  }

  /// @return false if a node has restarted as a new actor, which ends its waits
  private boolean settlesWithoutRestart() {
    await(cluster.health()::findUnreadyNode, READY_TIME_MAX);
    clients.journal.add("all nodes are ready");
    if (!probe()) {
      return false;
    }
    awaitSameVersions();
    clients.journal.add("all nodes have the same versions");
    var waits = new Waits();
    waits.beginForTokens(
        clients.writes.withTokens().stream()
            .filter(Write::mustSurvive)
            .filter(write ->
                !cluster.health().mayAwaitDestroyedCopy(Objects.requireNonNull(write.token)))
            .toList());
    return waits.finish();
  }

  void awaitSameVersions() {
    await(cluster.health()::findUnsettledNode, SETTLE_TIME_MAX);
  }

  /// Writes on a few nodes, and waits for the replicas and the tokens of these writes.
  private boolean probe() {
    List<Endpoint> nodes = cluster.nodes();
    var probes = new ArrayList<Write>();
    var waits = new Waits();
    for (Endpoint node : nodes.subList(0, Math.min(nodes.size(), PROBING_HOSTS_MAX))) {
      Clients.Result result = routing.writeProbe(node);
      if (result.write() == null) {
        throw new Violation(Violation.Rule.SETTLES, node + " rejects a write");
      }
      probes.add(result.write());
      Wait wait = waits.begin(result.write() + " for replicas on all other hosts");
      clients.awaitReplicas(result, nodes.size() - 1, waitTimeout, wait::end);
    }
    waits.beginForTokens(probes);
    return waits.finish();
  }

  /// Lets a settled cluster run on. Once the last faults have had their effects, no node may suspect another.
  void requireNoSuspicion() {
    cluster.run(QUIET_TIME);
    long before = cluster.health().suspicions();
    cluster.run(QUIET_TIME);
    if (cluster.health().suspicions() > before) {
      throw new Violation(Violation.Rule.SETTLES, "a node suspects another without any fault");
    }
  }

  /// Makes all nodes repair their rows until they are equal.
  void compareRows(RandomGenerator random) {
    List<Integer> hosts = cluster.hosts();
    for (int round = 0; round < 3 && cluster.health().findDifferentRows().isPresent(); round++) {
      clients.journal.add("all nodes compare their rows");
      for (int host : hosts.subList(1, hosts.size())) {
        cluster.health().verify(hosts.getFirst(), host, random);
        cluster.health().verify(host, hosts.getFirst(), random);
      }
      awaitSameVersions();
    }
  }

  private void await(Supplier<Optional<String>> problem, Duration timeout) {
    Duration deadline = cluster.elapsed().plus(timeout);
    for (Optional<String> found = problem.get(); found.isPresent(); found = problem.get()) {
      if (cluster.elapsed().compareTo(deadline) > 0) {
        throw new Violation(
            Violation.Rule.SETTLES, "after " + timeout.toSeconds() + " s, " + found.get());
      }
      cluster.run(POLL_INTERVAL);
    }
  }

  private static final class Wait {
    final String description;
    boolean hasEnded;
    boolean hasSucceeded;

    Wait(String description) {
      this.description = description;
    }

    void end(boolean succeeded) {
      hasEnded = true;
      hasSucceeded = succeeded;
    }
  }

  private final class Waits {
    private final List<Endpoint> nodes = cluster.nodes();
    private final List<Wait> waits = new ArrayList<>();

    Wait begin(String description) {
      waits.add(new Wait(description));
      return waits.getLast();
    }

    void beginForTokens(List<Write> writes) {
      for (Endpoint node : nodes) {
        for (Write write : AcknowledgedWrites.latestOfEachOrigin(writes)) {
          Wait wait = begin(node + " for the token of " + write);
          clients.awaitTokens(node, List.of(write), waitTimeout, wait::end);
        }
      }
    }

    /// @return false if a node has restarted meanwhile
    /// @throws Violation if a wait has timed out
    boolean finish() {
      while (!waits.stream().allMatch(wait -> wait.hasEnded)) {
        cluster.run(Duration.ofMillis(100));
      }
      if (!nodes.stream().allMatch(Endpoint::isOpen)) {
        return false;
      }
      for (Wait wait : waits) {
        if (!wait.hasSucceeded) {
          throw new Violation(
              Violation.Rule.SETTLES, "the wait of " + wait.description + " times out");
        }
      }
      return true;
    }
  }
}
