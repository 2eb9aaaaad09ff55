package dev.verdigris.statemachine;

import static dev.verdigris.hash.SplitMix64.mix;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Input;
import dev.verdigris.sync.SyncConfig;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Syncs two state machines that know many actors.
class PastActorsTest {
  private static final ActorVersions FIVE =
      new ActorVersions(new DbVersion(5), RangeSet.EMPTY, new TreeMap<>());

  private static SortedMap<ActorId, ActorVersions> pastActors(int count) {
    var versions = new TreeMap<ActorId, ActorVersions>();
    for (int i = 0; i < count; i++) {
      versions.put(new ActorId(mix(i), i), FIVE);
    }
    return versions;
  }

  private static TestCluster cluster(int firstActors, int secondActors) {
    var cluster =
        new TestCluster(2, 1, ProtocolConfig.DEFAULT.withCatchUpTimeout(Duration.ofMillis(1)));
    cluster.hosts.getFirst().store.addCleared(pastActors(firstActors));
    cluster.hosts.getLast().store.addCleared(pastActors(secondActors));
    return cluster;
  }

  private static long bytesToFetchOneVersion(int pastActors) {
    TestCluster cluster = cluster(pastActors, pastActors);
    cluster.pushLoss = 1;
    cluster.hosts.getFirst().store.commit(1);
    cluster.startAll();
    cluster.run(Duration.ofSeconds(3));
    assertThat(cluster.hasConverged()).isTrue();
    return cluster.syncBytes;
  }

  @Test
  void syncTrafficBarelyDependsOnThePastActors() {
    assertThat(bytesToFetchOneVersion(70_000)).isLessThan(2 * bytesToFetchOneVersion(500));
  }

  @Test
  void newNodeIsCaughtUpOnlyOnceItHasAllActors() {
    TestCluster cluster = cluster(12_000, 0);
    cluster.startAll();
    TestCluster.Host joiner = cluster.hosts.getLast();
    cluster.runUntil(() -> joiner.node().isCaughtUp(), Duration.ofMinutes(1));
    assertThat(joiner.store.versions()).hasSize(12_000);
  }

  private static void collect(TestCluster.Host host, Set<ActorId> actors, long version) {
    host.feed(
        new Input.HorizonRaised(
            GcHorizon.EMPTY.withAll(
                actors.stream().map(actor -> new GcHorizon.Entry(actor, version)))));
  }

  /// The test cluster never completes a comparison of keys, so the server stays stale.
  @Test
  void nothingIsFetchedFromAServerThatIsStaleInAGroupBeyondTheSessionsLimit() {
    TestCluster cluster = cluster(12_000, 0);
    cluster.startAll();
    TestCluster.Host client = cluster.hosts.getLast();
    collect(client, Set.of(pastActors(12_000).lastKey()), 6);
    cluster.run(Duration.ofMinutes(1));
    assertThat(client.node().stats().peers()).isOne();
    assertThat(client.store.versions().size()).isZero();
  }

  @Test
  @Tag("long")
  void trafficOfAJoinIsLinearInTheActorsOfTheHorizon() {
    assertThat(bytesToJoin(36_000)).isLessThan(4 * bytesToJoin(12_000));
  }

  private static long bytesToJoin(int actors) {
    TestCluster cluster = cluster(actors, 0);
    cluster.startAll();
    TestCluster.Host joiner = cluster.hosts.getLast();
    cluster.hosts.forEach(host -> collect(host, pastActors(actors).keySet(), 5));
    cluster.runUntil(() -> joiner.node().isCaughtUp(), Duration.ofMinutes(1));
    assertThat(joiner.store.versions()).hasSize(actors);
    return cluster.syncBytes;
  }

  private static Set<TestCluster.Host> hostsThatCompareKeys(TestCluster cluster) {
    var comparing = new HashSet<TestCluster.Host>();
    cluster.observer =
        (host, effect) -> {
          if (effect instanceof Effect.CompareKeys) {
            comparing.add(host);
          }
        };
    return comparing;
  }

  private static ProtocolConfig listingOneActorPerSession() {
    ProtocolConfig usual = ProtocolConfig.DEFAULT;
    SyncConfig sync = usual.sync();
    return new ProtocolConfig(
        usual.swim(),
        usual.broadcast(),
        usual.intake(),
        new SyncConfig(
            sync.clientSessionsMax(),
            sync.serverSessionsMax(),
            sync.roundMin(),
            sync.roundMax(),
            sync.gapGrace(),
            sync.silenceTimeout(),
            sync.idleTimeout(),
            sync.serveTimeout(),
            SyncConfig.DEFAULT.unavailableAfter(),
            sync.requestsOutstandingMax(),
            sync.versionsPerRequest(),
            new SyncConfig.Sizes(0, 1, 1, 4)),
        usual.retention(),
        usual.catchUpTimeout());
  }

  /// A session lists the server's small groups first, and in those only the server is stale.
  @Test
  void nodesThatAreBothStaleInDifferentGroupsBothCompareTheirKeys() {
    var cluster = new TestCluster(2, 1, listingOneActorPerSession());
    List<ActorId> deleters = List.of(new ActorId(0x11L << 56, 0), new ActorId(0x21L << 56, 0));
    var common =
        new TreeMap<>(Map.of(new ActorId(0x10L << 56, 0), FIVE, new ActorId(0x20L << 56, 0), FIVE));
    for (TestCluster.Host host : cluster.hosts) {
      host.store.addCleared(common);
      host.store.addCleared(new TreeMap<>(Map.of(deleters.get(host.index), FIVE)));
    }
    Set<TestCluster.Host> comparing = hostsThatCompareKeys(cluster);
    cluster.startAll();
    cluster.hosts.forEach(host -> collect(host, Set.of(deleters.get(host.index)), 5));
    cluster.run(Duration.ofMinutes(1));
    assertThat(comparing).hasSize(2);
  }

  /// A snapshot would bring the other groups too, without a test for staleness in them.
  @Test
  void nodeWithDataTakesNoSnapshotFromASessionThatOmitsGroups() {
    TestCluster cluster = cluster(12_000, 1);
    TestCluster.Host client = cluster.hosts.getLast();
    cluster.snapshotBytes = 1_000;
    cluster.startAll();

    cluster.runUntil(() -> client.store.versions().size() > 1, Duration.ofMinutes(1));

    assertThat(client.store.versions()).hasSizeBetween(2, 11_999);
  }

  /// Both nodes were away. One has compared its keys with a third node, and has not synced with it.
  @Test
  void nodeIsStaleTowardsAnAdoptedHorizonAlthoughBothLackItsVersions() {
    TestCluster cluster = cluster(500, 500);
    TestCluster.Host stale = cluster.hosts.getFirst();
    TestCluster.Host compared = cluster.hosts.getLast();
    Set<TestCluster.Host> comparing = hostsThatCompareKeys(cluster);
    cluster.pushLoss = 1;
    stale.store.commit(1);
    cluster.startAll();
    Set<ActorId> deleter = Set.of(pastActors(500).lastKey());
    collect(compared, deleter, 6);

    cluster.run(Duration.ofMinutes(1));
    assertThat(compared.store.versions().get(stale.actor)).isNull();
    assertThat(comparing).containsExactly(stale);

    collect(stale, deleter, 6);
    cluster.runUntil(cluster::hasConverged, Duration.ofMinutes(1));
  }
}
