package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.history.InstanceChange;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.healthprotocol.OwnerStatus;
import dev.verdigris.sim.DiscoveryInstance.Kind;
import dev.verdigris.sim.DiscoveryInstance.State;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the service history with the answers that a node gives; see [HistoryReplay].
class HistorySimulationTest {
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(100);
  private static final Duration FAULTS_BEGIN_WITHIN = Duration.ofSeconds(30);

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.history-seeds", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void replayGivesTheAnswersUnderRandomFaults(long seed) {
    try (var cluster = new DiscoveryCluster(3 + (int) (seed % 3), seed)) {
      var clients = new DiscoveryClients(cluster);
      var faults = new DiscoveryFaults(cluster, clients, 3);
      faults.populate(true);
      clients.startHeartbeats();
      cluster.after(
          Duration.ofSeconds(15), () -> faults.schedule(12, FAULTS_BEGIN_WITHIN, Duration.ZERO));
      var replays = new LinkedHashMap<DiscoveryAgent, HistoryReplay>();

      while (cluster.now() < FAULTS_BEGIN_WITHIN.multipliedBy(3).toNanos()) {
        cluster.world.run(SAMPLE_INTERVAL);
        for (DiscoveryHost host : cluster.hosts) {
          if (host.agent != null && !host.isStopping && host.agent.catalog.isReady()) {
            replays.computeIfAbsent(host.agent, HistoryReplay::new).check();
          }
        }
      }

      assertThat(cluster.bugs).isEmpty();
      assertThat(replays.values()).anyMatch(each -> !each.changes.isEmpty());
      replays.values().forEach(HistoryReplay::checkStored);
    }
  }

  /// Random faults rarely hit an instance while it flaps, so this alternates the two.
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void summariesOfFlappingHideNoOutage(long seed) {
    var random = new SplittableRandom(seed);
    try (var cluster = new DiscoveryCluster(3, seed)) {
      var clients = new DiscoveryClients(cluster);
      DiscoveryHost owner = cluster.hosts.getLast();
      DiscoveryInstance web =
          cluster.add(
              new DiscoveryInstance(
                  owner, "web", "web", Kind.HTTP, owner.address, 80, Duration.ofSeconds(1)));
      cluster.hosts.forEach(cluster::start);
      clients.register(web, null, () -> {});
      var _ = DiscoveryRun.settle(cluster, clients);
      List<HistoryReplay> replays =
          cluster.hosts.stream()
              .map(each -> new HistoryReplay(Objects.requireNonNull(each.agent)))
              .toList();

      for (int round = 0; round < 6; round++) {
        for (int flaps = 0; flaps < 8; flaps++) {
          failFor(Duration.ofSeconds(2), State.FAILING, web, cluster);
        }
        Duration outage = Duration.ofSeconds(random.nextInt(2, 40));
        switch (round % 3) {
          case 0 -> failFor(outage, State.FAILING, web, cluster);
          case 1 -> failFor(outage, State.DEAD, web, cluster);
          default -> {
            Runnable heal = cluster.cut(List.of(owner), cluster.hosts.subList(0, 2), true, true);
            cluster.world.run(outage);
            heal.run();
          }
        }
      }

      for (HistoryReplay each : replays) {
        each.check();
        assertThat(each.checkStored()).as("summaries").isPositive();
      }
    }
  }

  private static void failFor(
      Duration duration, State state, DiscoveryInstance instance, DiscoveryCluster cluster) {
    cluster.setState(instance, state);
    cluster.world.run(duration);
    cluster.setState(instance, State.HEALTHY);
    cluster.world.run(Duration.ofSeconds(2));
  }

  /// The faults involve neither other regions nor services that fail open, so this edits a catalog.
  @ParameterizedTest
  @MethodSource("seeds")
  void replayGivesTheAnswersOfEveryRank(long seed) {
    var random = new SplittableRandom(seed);
    try (var cluster = new DiscoveryCluster(3, seed)) {
      cluster.hosts.forEach(cluster::start);
      var _ = DiscoveryRun.settle(cluster, new DiscoveryClients(cluster));
      DiscoveryAgent agent = Objects.requireNonNull(cluster.hosts.getFirst().agent);
      var region = new MemoryCatalog(node("a", "eu"), agent::unixMillis, agent::reportBug);
      Runnable change =
          () -> {
            if (random.nextInt(3) == 0) {
              region.edit(edit -> editRandomly(edit, "eu", random));
              agent.catalog.setRegions(List.of(region), List.of("web", "api"));
            }
            agent
                .registry
                .health()
                .editCatalog(
                    List.of(), edit -> editRandomly(edit, Node.DEFAULT_DATACENTER, random));
          };
      for (int i = 0; i < 50; i++) {
        change.run();
      }
      var replay = new HistoryReplay(agent);

      for (int i = 0; i < 2_000; i++) {
        change.run();
        replay.check();
      }

      replay.checkStored();
      assertThat(replay.changes)
          .extracting(InstanceChange::evidence)
          .contains("current", "other_region", "fail_open", "last_known");
    }
  }

  private static void editRandomly(CatalogEditor edit, String datacenter, RandomGenerator random) {
    for (int left = random.nextInt(3); left > 0; left--) {
      String node = random.nextBoolean() ? "a" : "b";
      String id = "id" + random.nextInt(2);
      String key =
          List.of("other", Service.FAIL_OPEN_KEY, Service.FAILOVER_KEY).get(random.nextInt(3));
      edit.putNode(node(node, datacenter));
      var _ =
          switch (random.nextInt(8)) {
            case 0 -> edit.removeService(node, id);
            case 1 -> edit.removeNode(node);
            case 2 -> edit.setOwnerStatus(node, OwnerStatus.UP);
            case 3 ->
                edit.setOwnerStatus(
                    node,
                    new OwnerStatus(
                        NodeLiveness.UNREACHABLE, Map.of(id, OwnerStatus.Verdict.LAST_KNOWN)));
            case 4, 5 -> edit.putCheck(node, Check.of(id, id, Status.values()[random.nextInt(3)]));
            default ->
                edit.putService(
                    node,
                    Service.of(id, random.nextBoolean() ? "web" : "api", "", 80 + random.nextInt(2))
                        .withMeta(Map.of(key, "true")));
          };
    }
  }

  private static Node node(String name, String datacenter) {
    return new Node(name, name, "192.0.2.1", datacenter, Map.of(), Map.of());
  }
}
