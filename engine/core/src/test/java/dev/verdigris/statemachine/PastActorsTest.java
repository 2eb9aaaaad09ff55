package dev.verdigris.statemachine;

import static dev.verdigris.hash.SplitMix64.mix;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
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
}
