package dev.verdigris.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.broadcast.BulkClassifier;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Position;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.ProtocolVersion;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.statemachine.TestCluster.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests clusters of complete state machines.
class NodeStateMachineTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static TestCluster joined(int count, long seed) {
    return joined(new TestCluster(count, seed, ProtocolConfig.DEFAULT));
  }

  private static ProtocolConfig withMode(BroadcastConfig.Mode mode) {
    ProtocolConfig all = ProtocolConfig.DEFAULT;
    return all.with(all.broadcast().with(mode));
  }

  private static TestCluster joined(TestCluster cluster) {
    cluster.startAll();
    cluster.runUntil(cluster::isFullyConnected, TIMEOUT);
    return cluster;
  }

  @Test
  void smallClusterReplicatesImmediatelyWithoutDuplicates() {
    TestCluster cluster = joined(3, 1);
    cluster.run(Duration.ofSeconds(20));
    for (int i = 0; i < 10; i++) {
      cluster.hosts.get(i % 3).commit(1);
      assertThat(cluster.runUntil(cluster::hasConverged, TIMEOUT))
          .isLessThan(Duration.ofMillis(10));
    }
    cluster.assertSame();
    for (Host host : cluster.hosts) {
      assertThat(host.node().stats().broadcast().duplicates()).isZero();
      assertThat(host.node().stats().broadcast().relayed()).isZero();
    }
  }

  @Test
  void suspectedWriterRepeatsItsLatestVersion() {
    TestCluster cluster = joined(3, 1);
    cluster.run(Duration.ofMinutes(1));
    Host writer = cluster.hosts.getFirst();
    Host peer = cluster.hosts.getLast();
    cluster.pushLoss = 1;
    writer.commit(1);
    cluster.run(Duration.ofSeconds(1));
    cluster.pushLoss = 0;
    Identity suspect = writer.node().self();
    var suspicion = new MemberUpdate(suspect, 0, Liveness.SUSPECT, List.of(peer.actor));

    writer.feed(
        new Input.Received(
            new Message.SwimPacket(
                peer.node().self(),
                0,
                suspect.actor(),
                suspect.address(),
                new SwimBody.Gossip(),
                List.of(suspicion))));
    cluster.run(Duration.ofMillis(20));

    assertThat(writer.node().self()).isEqualTo(suspect);
    assertThat(peer.rumorsReceived).isOne();
  }

  @Test
  void waitForAVersionWhoseDependencyIsLostStartsARepairWithinSeconds() {
    TestCluster cluster = joined(3, 1);
    Host writer = cluster.hosts.getFirst();
    Host reader = cluster.hosts.getLast();
    writer.commit(1);
    cluster.run(Duration.ofMinutes(1));
    var repairs = new ArrayList<Effect.RepairRows>();
    cluster.observer =
        (_, effect) -> {
          if (effect instanceof Effect.RepairRows repair) {
            repairs.add(repair);
          }
        };
    RangeSet first = RangeSet.of(1, 1);
    var awaited = Dependencies.of(Map.of(writer.actor, first, new ActorId(9, 9), first));
    reader.node().loadProvisionalVersions(new ProvisionalState(awaited, Dependencies.NONE));

    reader.feed(
        new Input.BeginWait(1, new WaitGoal.Applied(List.of(new Position(writer.actor, 1, 1)))));

    assertThat(cluster.runUntil(() -> !repairs.isEmpty(), TIMEOUT))
        .isBetween(Duration.ofSeconds(5), Duration.ofSeconds(9));
  }

  /// The codec omits all that follows a missing digest, so the peer would not send its GC horizon.
  @Test
  void syncForAConsistentReadHasAnEpochDigest() {
    TestCluster cluster = joined(3, 1);
    cluster.run(Duration.ofSeconds(20));
    var effects = new ArrayList<Effect>();

    cluster
        .hosts
        .getFirst()
        .node()
        .handle(new Input.BeginWait(1, new WaitGoal.Synced()), cluster.now(), effects::add);

    assertThat(effects)
        .filteredOn(Effect.OpenSync.class::isInstance)
        .isNotEmpty()
        .allMatch(each ->
            each instanceof Effect.OpenSync(_, _, var start) && start.epochDigest() != null);
  }

  @ParameterizedTest
  @ValueSource(ints = {ProtocolVersion.UNSTATED, 1})
  void memberWithProtocolVersionBeforeRelease060IsOutdatedUntilItRestarts(int version) {
    TestCluster cluster = joined(3, 1);
    cluster.run(Duration.ofSeconds(20));
    Host observer = cluster.hosts.get(0);
    Host old = cluster.hosts.get(1);
    assertThat(observer.node().outdatedMembers()).isEmpty();

    observer.feed(
        new Input.Received(
            new Message.SwimPacket(
                old.node().self(),
                0,
                observer.actor,
                observer.node().self().address(),
                new SwimBody.Gossip(),
                List.of(),
                List.of(),
                version)));
    assertThat(observer.node().outdatedMembers()).containsExactly(old.node().self());

    old.crash();
    old.start();
    cluster.run(Duration.ofSeconds(20));
    assertThat(cluster.isFullyConnected()).isTrue();
    assertThat(observer.node().outdatedMembers()).isEmpty();
  }

  @Test
  void largerClusterRelaysCommitsToAlmostAllNodesImmediately() {
    TestCluster cluster = joined(30, 2);
    cluster.run(Duration.ofSeconds(20));
    int commits = 20;
    int late = 0;
    for (int i = 0; i < commits; i++) {
      Host writer = cluster.hosts.get(i);
      writer.commit(1);
      cluster.run(Duration.ofMillis(50));
      for (Host host : cluster.hosts) {
        late +=
            host.node().versionsOf(writer.actor).contains(writer.store.localVersions().head())
                ? 0
                : 1;
      }
    }
    assertThat(late).as("late deliveries out of 600").isLessThan(12);
    for (Host host : cluster.hosts) {
      assertThat(host.node().stats().broadcast().duplicates())
          .as("bounded by the fanout")
          .isLessThan(commits * 12L);
    }
    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    cluster.assertSame();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void syncRepairsLostPushes(long seed) {
    TestCluster cluster = joined(12, seed);
    cluster.pushLoss = 0.4;
    for (int i = 0; i < 120; i++) {
      cluster.hosts.get(i % 12).commit(1 + i % 25);
      cluster.run(Duration.ofMillis(20));
    }
    // No node can get this commit through broadcast, or request it after an advertisement.
    cluster.pushLoss = 1;
    cluster.hosts.getFirst().commit(1);

    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    cluster.assertSame();
    assertThat(cluster.hosts.subList(1, 12))
        .allMatch(host -> host.node().stats().sync().changesetsReceived() > 0);
  }

  /// The third node caches only the latest changesets until it receives requests, so sync has to
  /// help at first. The sync timer has jitter, so the test allows it three seconds, or 600 steps.
  @ParameterizedTest
  @ValueSource(ints = {1, 5, 29, 30, 31})
  @Tag("long")
  void nodePartitionedFromWriterKeepsUpWithSmallChanges(int commitsPerStep) {
    ProtocolConfig all = ProtocolConfig.DEFAULT;
    var nothingIsBulk = new BulkClassifier.Limits(1L << 40, 1L << 40);
    int advertisementBatchAndNetwork = 68;
    assertPartitionedNodeKeepsUp(
        all.with(all.broadcast().with(nothingIsBulk)),
        commitsPerStep,
        advertisementBatchAndNetwork);
  }

  /// At this rate, most commits are bulk data, which is not announced.
  @Test
  @Tag("long")
  void nodePartitionedFromWriterKeepsUpWithBulkDataBySync() {
    assertPartitionedNodeKeepsUp(ProtocolConfig.DEFAULT, 30, 600);
  }

  private static void assertPartitionedNodeKeepsUp(
      ProtocolConfig config, int commitsPerStep, int steadyStepsBehindMax) {
    TestCluster cluster = joined(new TestCluster(3, commitsPerStep, config));
    cluster.run(Duration.ofSeconds(20));
    Host writer = cluster.hosts.get(0);
    Host partitioned = cluster.hosts.get(2);
    cluster.partition(writer, partitioned);
    for (int step = 1; step <= 1_100; step++) {
      for (int i = 0; i < commitsPerStep; i++) {
        writer.commit(1);
      }
      cluster.run(Duration.ofMillis(5));
      int stepsBehindMax = step <= 700 ? 600 : steadyStepsBehindMax;
      if (step > stepsBehindMax) {
        assertThat(
                partitioned
                    .node()
                    .versionsOf(writer.actor)
                    .completeVersions()
                    .containsAll(1, (long) (step - stepsBehindMax) * commitsPerStep))
            .as("seed %d, step %d", commitsPerStep, step)
            .isTrue();
      }
    }
  }

  @Test
  void emptyNodeCatchesUpQuickly() {
    var cluster = new TestCluster(4, 5, ProtocolConfig.DEFAULT);
    for (Host host : cluster.hosts.subList(0, 3)) {
      host.start();
    }
    for (int i = 0; i < 3_000; i++) {
      cluster.hosts.get(i % 3).commit(3);
      cluster.run(Duration.ofMillis(1));
    }
    cluster.run(Duration.ofSeconds(5));
    Host late = cluster.hosts.get(3);
    late.start();
    Duration elapsed = cluster.runUntil(cluster::hasConverged, TIMEOUT);
    assertThat(elapsed).isLessThan(Duration.ofSeconds(2));
    cluster.assertSame();
  }

  @Test
  void nodeCatchesUpAfterBeingOffline() {
    TestCluster cluster = joined(3, 7);
    Host offline = cluster.hosts.get(1);
    offline.crash();
    for (int i = 0; i < 500; i++) {
      cluster.hosts.get(i % 2 * 2).commit(2);
      cluster.run(Duration.ofMillis(10));
    }
    offline.start();
    offline.commit(1);
    assertThat(cluster.runUntil(cluster::hasConverged, TIMEOUT)).isLessThan(Duration.ofSeconds(20));
    cluster.assertSame();
  }

  @Test
  void writesJustBeforeCrashReplicateSoonAfterRestart() {
    TestCluster cluster = joined(5, 11);
    cluster.run(Duration.ofMinutes(1)); // The cluster has converged by now and syncs rarely.
    Host writer = cluster.hosts.get(1);
    writer.store.commit(3);
    writer.store.commit(LogStore.CHUNK_ROWS * 5 / 2);
    writer.crash();
    writer.start();
    assertThat(cluster.runUntil(cluster::hasConverged, TIMEOUT)).isLessThan(Duration.ofSeconds(3));
    cluster.assertSame();
  }

  @Test
  void nodeReportsLagUntilCaughtUp() {
    TestCluster cluster = joined(3, 10);
    cluster.run(Duration.ofSeconds(20));
    Host offline = cluster.hosts.get(1);
    offline.crash();
    for (int i = 0; i < 100; i++) {
      cluster.hosts.getFirst().commit(1);
      cluster.run(Duration.ofMillis(10));
    }
    offline.start();
    cluster.runUntil(() -> cluster.lagOf(offline).versions() == 100, TIMEOUT);
    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    assertThat(cluster.lagOf(offline).actors()).isEmpty();
    cluster.run(Duration.ofSeconds(20));
    assertThat(offline.node().lastSyncs()).hasSize(2);
  }

  @Test
  void partitionsWithConcurrentWritesConvergeAfterHealing() {
    TestCluster cluster = joined(3, 8);
    cluster.isolate(cluster.hosts.get(2));
    for (int i = 0; i < 50; i++) {
      cluster.hosts.get(i % 3).commit(1);
      cluster.run(Duration.ofSeconds(1));
    }
    cluster.heal();
    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    cluster.assertSame();
  }

  @Test
  void syncFetchesOnlyMissingChunksOfLargeTransaction() {
    TestCluster cluster = joined(2, 10);
    Host writer = cluster.hosts.get(0);
    Host reader = cluster.hosts.get(1);
    cluster.run(Duration.ofSeconds(20));
    cluster.pushLoss = 0.5;
    writer.commit(10_000);
    cluster.pushLoss = 1; // Requests for the lost chunks are dropped too.
    cluster.run(Duration.ofMillis(100));
    long missing =
        reader.node().versionsOf(writer.actor).partials().firstEntry().getValue().missing().count();
    assertThat(missing).isBetween(1L, 9_999L);
    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    cluster.assertSame();
    assertThat(reader.node().stats().sync().changesetsReceived() * LogStore.CHUNK_ROWS)
        .as("rows fetched by sync")
        .isLessThan(missing + 1_000);
  }

  /// Simulates a schema error that makes every apply fail, which must not cause endless relaying.
  @Test
  @Tag("long")
  void failingAppliesCauseNoRelayStormInTreeMode() {
    assertBoundedRelayingWhileAppliesFail(joined(12, 10));
    assertBoundedRelayingWhileAppliesFail(joined(40, 16));
  }

  @Test
  void failingAppliesCauseNoRelayStormInGossipMode() {
    assertBoundedRelayingWhileAppliesFail(
        joined(new TestCluster(12, 17, withMode(BroadcastConfig.Mode.GOSSIP))));
  }

  private static void assertBoundedRelayingWhileAppliesFail(TestCluster cluster) {
    cluster.hosts.forEach(host -> host.appliesFail = true);
    for (int i = 0; i < 20; i++) {
      cluster.hosts.getFirst().commit(1);
    }
    cluster.run(Duration.ofMinutes(2));
    for (Host host : cluster.hosts) {
      assertThat(host.node().stats().broadcast().relayed()).isLessThanOrEqualTo(20);
      assertThat(host.rumorsReceived).isLessThan(20 * 12);
      assertThat(host.node().stats().broadcast().requested()).isLessThan(20);
    }
    cluster.hosts.forEach(host -> host.appliesFail = false);
    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    cluster.assertSame();
  }

  @Test
  void alreadyStoredBatchDoesNotCountAsFailed() {
    TestCluster cluster = joined(2, 14);
    Host writer = cluster.hosts.get(0);
    Host reader = cluster.hosts.get(1);
    List<Changeset> known = List.copyOf(writer.store.commit(1));
    reader.store.apply(known);
    receive(reader, writer, known);
    cluster.run(Duration.ofMillis(5));
    assertThat(reader.node().stats().intake().queued()).isOne();
    assertThat(reader.node().stats().intake().batchesFailed()).isZero();
    reader.appliesFail = true;
    receive(reader, writer, List.copyOf(writer.store.commit(1)));
    cluster.run(Duration.ofMillis(5));
    assertThat(reader.node().stats().intake().batchesFailed()).isOne();
  }

  private static void receive(Host reader, Host writer, List<Changeset> pushed) {
    reader.feed(
        new Input.Received(
            new Message.Push(
                writer.actor,
                ClusterId.DEFAULT,
                pushed.stream()
                    .map(chunk -> new Message.Rumor((Changeset.Full) chunk, RelayInstruction.NONE))
                    .toList())));
  }

  @Test
  void syncBacksOffWhileAppliesFail() {
    TestCluster cluster = joined(3, 11);
    Host broken = cluster.hosts.get(2);
    broken.appliesFail = true;
    cluster.pushLoss = 1;
    for (int i = 0; i < 300; i++) {
      cluster.hosts.get(0).commit(1);
    }
    long before = broken.node().stats().sync().clientSessions();
    cluster.run(Duration.ofMinutes(1));
    assertThat(broken.node().stats().sync().clientSessions() - before)
        .as("two per round, and rounds back off to 15 s")
        .isBetween(2L, 2L * 15);
    broken.appliesFail = false;
    cluster.runUntil(cluster::hasConverged, TIMEOUT);
    cluster.assertSame();
  }

  @Test
  void localWritesDoNotResetSyncBackoffWhileAppliesFail() {
    TestCluster cluster = joined(3, 15);
    Host broken = cluster.hosts.get(2);
    broken.appliesFail = true;
    cluster.pushLoss = 1;
    for (int i = 0; i < 300; i++) {
      cluster.hosts.get(0).commit(1);
    }
    long before = broken.node().stats().sync().clientSessions();
    for (int i = 0; i < 600; i++) {
      broken.commit(1);
      cluster.run(Duration.ofMillis(100));
    }
    assertThat(broken.node().stats().sync().clientSessions() - before)
        .as("two per round, and rounds back off to 15 s")
        .isBetween(2L, 2L * 15);
  }

  @Test
  void equalReplicasSyncRarelyAndFinishAfterOneResponse() {
    TestCluster cluster = joined(3, 12);
    cluster.hosts.get(0).commit(5);
    cluster.run(Duration.ofMinutes(1));
    long before = cluster.hosts.get(0).node().stats().sync().rounds();
    cluster.hosts.get(0).events.clear();
    cluster.run(Duration.ofMinutes(5));
    Host host = cluster.hosts.get(0);
    assertThat(host.node().stats().sync().rounds() - before).isBetween(15L, 40L);
    assertThat(host.events)
        .filteredOn(Event.SyncEnded.class::isInstance)
        .map(Event.SyncEnded.class::cast)
        .hasSizeGreaterThanOrEqualTo(2 * 15)
        .allMatch(ended -> ended.end() == SyncEnd.DONE && ended.changesets() == 0)
        // A server that responds with Equal never opens a session, so it reports none.
        .allMatch(ended -> ended.session().role() == SyncId.Role.CLIENT);
  }

  @Test
  void leavingNodeStopsSyncingAndIsRemovedFromPeers() {
    TestCluster cluster = joined(3, 13);
    Host leaver = cluster.hosts.get(2);
    cluster.runUntil(() -> leaver.node().stats().sync().clientOpen() > 0, TIMEOUT);
    long sessions = leaver.node().stats().sync().clientSessions();

    leaver.feed(new Input.Leave());
    assertThat(leaver.node().stats().sync().clientOpen()).isZero();
    cluster.run(Duration.ofSeconds(5));
    assertThat(cluster.hosts.get(0).node().stats().peers()).isOne();

    cluster.run(ProtocolConfig.DEFAULT.sync().roundMax().multipliedBy(2));
    assertThat(leaver.node().stats().sync().clientSessions()).isEqualTo(sessions);
    assertThat(leaver.node().stats().sync().clientOpen()).isZero();
  }

  @Test
  void sameSeedProducesSameTrace() {
    assertThat(scriptedRun()).isEqualTo(scriptedRun());
  }

  private static String scriptedRun() {
    TestCluster cluster = joined(6, 42);
    cluster.pushLoss = 0.3;
    for (int i = 0; i < 30; i++) {
      cluster.hosts.get(i % 6).commit(1 + i);
      cluster.run(Duration.ofMillis(50));
    }
    cluster.run(Duration.ofSeconds(30));
    return cluster.trace();
  }
}
