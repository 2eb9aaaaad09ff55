package dev.verdigris.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Position;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.statemachine.TestCluster.Host;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchingTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration DELAY = BatchPolicy.DEFAULT.delay();

  /// The most that the network adds on one hop, or on three.
  private static final Duration ONE_HOP = Duration.ofMillis(8);

  private static final Duration THREE_HOPS = ONE_HOP.multipliedBy(3);

  private final Map<RumorId, Moment> writtenAt = new HashMap<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private Duration slowest = Duration.ZERO;
  private int messages;
  private int commits;
  private int requests;
  private int syncs;

  private TestCluster start(int hosts, ProtocolConfig config) {
    var cluster = new TestCluster(hosts, 1, config);
    cluster.startAll();
    cluster.runUntil(cluster::isFullyConnected, TIMEOUT);
    cluster.run(Duration.ofSeconds(60));
    cluster.observer = (_, effect) -> observe(effect, cluster.now());
    return cluster;
  }

  private void observe(Effect effect, Moment now) {
    if (effect instanceof Effect.Send(_, Message.Push push, _)) {
      messages++;
      requests += push.requested().size();
    } else if (effect instanceof Effect.OpenSync) {
      syncs++;
    } else if (effect instanceof Effect.Apply apply) {
      commits++;
      for (Changeset changeset : apply.batch()) {
        Duration delay =
            now.since(writtenAt.getOrDefault(RumorId.of((Changeset.Full) changeset), now));
        slowest = delay.compareTo(slowest) > 0 ? delay : slowest;
      }
    }
  }

  private void write(TestCluster cluster, Host host) {
    var id =
        new RumorId(host.actor, host.store.localVersions().head().next(), SeqRange.upTo(Seq.ZERO));
    writtenAt.put(id, cluster.now());
    host.commit(1);
  }

  /// Lets the first `writers` hosts write at random moments.
  private void load(TestCluster cluster, int writers, int perSecond, int count) {
    for (int i = 0; i < count; i++) {
      cluster.run(Duration.ofNanos((long) (random.nextExponential() * 1e9 / perSecond)));
      write(cluster, cluster.hosts.get(random.nextInt(writers)));
    }
  }

  /// Returns the first of three hosts just after it has begun a batch.
  private Host beginBatch(TestCluster cluster) {
    Host writer = cluster.hosts.getFirst();
    load(cluster, 1, 500, 100);
    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    write(cluster, writer);
    cluster.run(ONE_HOP);
    assertThat(cluster.hasConverged()).isFalse();
    return writer;
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "writers batch, 3, 2, 0.4",
    "receivers batch, 12, 12, 1.1",
    "relays batch, 40, 40, 0.6"
  })
  void steadyChangesShareCommitsAndWaitOnlyOnce(
      String where, int hosts, int writers, double messagesPerDelivery) {
    TestCluster cluster = start(hosts, ProtocolConfig.DEFAULT);

    load(cluster, writers, 200, 2_000);
    cluster.runUntil(cluster::hasConverged, TIMEOUT);

    double deliveries = 2_000.0 * (hosts - 1);
    assertThat(commits / deliveries).as(where).isLessThan(0.3);
    assertThat(messages / deliveries).as(where).isLessThan(messagesPerDelivery);
    assertThat(requests / deliveries).as("waiting changes are not taken for lost").isLessThan(0.01);
    assertThat(slowest).isBetween(DELAY, DELAY.plus(THREE_HOPS));
    cluster.assertSame();
  }

  @Test
  void syncThatFindsOnlyWaitingChangesDoesNotRepeatSooner() {
    TestCluster cluster = start(3, ProtocolConfig.DEFAULT);
    load(cluster, 2, 200, 12_000);
    assertThat(syncs / 6).as("rounds of a node in a minute").isBetween(1, 15);
  }

  @Test
  void occasionalChangesDoNotWait() {
    TestCluster cluster = start(3, ProtocolConfig.DEFAULT);
    load(cluster, 1, 20, 1_000);
    assertThat(slowest).isPositive().isLessThan(ONE_HOP);
  }

  @Test
  void nothingWaitsIfTheDelayIsZero() {
    TestCluster cluster = start(3, ProtocolConfig.DEFAULT);
    cluster.hosts.forEach(
        host -> host.node().reconfigure(ProtocolConfig.DEFAULT.withBatchDelay(Duration.ZERO)));
    load(cluster, 1, 500, 500);
    assertThat(slowest).isPositive().isLessThan(ONE_HOP);
  }

  @Test
  void changeAfterAPauseDoesNotWait() {
    TestCluster cluster = start(3, ProtocolConfig.DEFAULT);
    load(cluster, 1, 5_000, 1_000);
    cluster.run(Duration.ofMillis(140));

    write(cluster, cluster.hosts.getFirst());

    assertThat(cluster.runUntil(cluster::hasConverged, TIMEOUT)).isLessThan(ONE_HOP);
  }

  @Test
  void clientThatWaitsForReplicasEndsTheBatch() {
    TestCluster cluster = start(3, ProtocolConfig.DEFAULT);
    Host writer = beginBatch(cluster);

    writer.feed(new Input.BeginWait(1, new WaitGoal.Replicated(positionOf(writer), 1)));

    assertThat(cluster.runUntil(cluster::hasConverged, TIMEOUT)).isLessThan(ONE_HOP);
  }

  @Test
  void leavingNodeEndsTheBatch() {
    TestCluster cluster = start(3, ProtocolConfig.DEFAULT);
    Host writer = beginBatch(cluster);

    writer.feed(new Input.Leave());
    writer.crash();

    assertThat(cluster.runUntil(cluster::hasConverged, TIMEOUT)).isLessThan(ONE_HOP);
  }

  @Test
  void clientThatReadsWithAPositionEndsTheWaitOfTheMerge() {
    TestCluster cluster = start(3, ProtocolConfig.DEFAULT);
    cluster
        .hosts
        .getFirst()
        .node()
        .reconfigure(ProtocolConfig.DEFAULT.withBatchDelay(Duration.ZERO));
    Host writer = beginBatch(cluster);

    cluster
        .hosts
        .get(1)
        .feed(new Input.BeginWait(1, new WaitGoal.Applied(List.of(positionOf(writer)))));
    cluster.run(ONE_HOP);

    assertThat(cluster.hosts.get(1).store.versions()).isEqualTo(writer.store.versions());
    assertThat(cluster.hosts.get(2).store.versions()).isNotEqualTo(writer.store.versions());
  }

  @Test
  void revocationWaitsAtNoRelayAndNoReceiver() {
    TestCluster cluster = start(40, ProtocolConfig.DEFAULT);
    load(cluster, 39, 500, 500);
    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    Host writer = cluster.hosts.getLast();
    Changeset.Full row = writer.store.commit(1).getFirst();
    var change =
        new Change(
            Changeset.PROTECTED_TABLE,
            row.changes().getFirst().key(),
            "value",
            SqlValue.of("revoked"),
            1,
            1,
            Seq.ZERO);
    var revocation =
        new Changeset.Full(
            row.actor(),
            row.version(),
            List.of(change),
            row.seqs(),
            row.lastSeq(),
            row.timestamp());

    writer.feed(new Input.Committed(writer.store.localVersions(), List.of(revocation)));

    assertThat(cluster.runUntil(cluster::hasConverged, TIMEOUT)).isLessThan(THREE_HOPS);
  }

  private static Position positionOf(Host writer) {
    return new Position(writer.actor, 0, writer.store.localVersions().head().value());
  }
}
