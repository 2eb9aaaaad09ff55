package dev.verdigris.broadcast;

import static dev.verdigris.model.Samples.actor;
import static dev.verdigris.model.Samples.chunk;
import static dev.verdigris.model.Samples.completeVersion;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Links;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BroadcastTest {
  private static final ActorId SELF = actor(0);

  private final List<Effect> effects = new ArrayList<>();
  private Moment now = Moment.START;

  private List<Peer> peers = List.of();

  private Broadcast broadcast(BroadcastConfig config) {
    return broadcast(config, 1);
  }

  private Broadcast broadcast(BroadcastConfig config, long seed) {
    return new Broadcast(
        config,
        SELF,
        ClusterId.DEFAULT,
        new Broadcast.Roster(() -> peers, () -> 0),
        new SplittableRandom(seed));
  }

  private static BroadcastConfig config(int pendingMax) {
    return new BroadcastConfig(
        BroadcastConfig.Mode.GOSSIP,
        TreeConfig.DEFAULT,
        new GossipConfig(3, 2, 10, 3, 1, Duration.ofMillis(500)),
        limits(pendingMax),
        BatchPolicy.DEFAULT,
        BulkClassifier.Limits.DEFAULT);
  }

  private static BroadcastLimits limits(int pendingMax) {
    return new BroadcastLimits(
        pendingMax,
        1L << 20,
        1L << 30,
        64L << 10,
        Duration.ofSeconds(10),
        100,
        1L << 20,
        32,
        100,
        50,
        1_024);
  }

  private static Message.Rumor rumor(long version, int hops) {
    return new Message.Rumor(completeVersion(actor(1), version), new RelayInstruction.Hops(hops));
  }

  private static BroadcastConfig config() {
    return config(100);
  }

  /// Returns peers 1 to `count`, nearest first.
  private static List<Peer> peers(int count) {
    var peers = new ArrayList<Peer>();
    for (int i = 1; i <= count; i++) {
      peers.add(new Peer(actor(i), new NodeAddress(0, i, 1), Duration.ofMillis(i)));
    }
    return peers;
  }

  private void flush(Broadcast broadcast, List<Peer> peers) {
    effects.clear();
    this.peers = peers;
    broadcast.flush(now, effects::add);
  }

  private List<Effect.Send> sends() {
    return effects.stream()
        .filter(Effect.Send.class::isInstance)
        .map(Effect.Send.class::cast)
        .toList();
  }

  private List<Long> receivers() {
    return sends().stream().map(send -> send.to().low()).sorted().toList();
  }

  private List<Message.Rumor> rumors() {
    return sends().stream()
        .flatMap(send -> ((Message.Push) send.message()).rumors().stream())
        .toList();
  }

  /// Advances time to the timer that was started and fires it. Returns false if there is none.
  private boolean fireTimer(Broadcast broadcast) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.StartTimer(TimerKey.PushDue _, var after)) {
        now = now.plus(after);
        broadcast.timerFired();
        return true;
      }
    }
    return false;
  }

  @Test
  void writerPushesToAllPeersWithoutRelaysInSmallCluster() {
    Broadcast broadcast = broadcast(config());
    broadcast.originate(completeVersion(SELF, 1), now);
    flush(broadcast, peers(3));
    assertThat(receivers()).containsExactly(1L, 2L, 3L);
    assertThat(rumors()).allMatch(rumor -> rumor.instruction().equals(RelayInstruction.NONE));
    assertThat(fireTimer(broadcast)).isFalse();
    assertThat(broadcast.stats().pending()).isZero();
  }

  @Test
  void modeChangeAppliesToLaterChangesets() {
    Broadcast broadcast = broadcast(BroadcastConfig.DEFAULT);
    broadcast.originate(completeVersion(SELF, 1), now);
    flush(broadcast, peers(40));
    assertThat(rumors()).noneMatch(rumor -> rumor.instruction() instanceof RelayInstruction.Hops);
    broadcast.setMode(BroadcastConfig.Mode.GOSSIP);
    broadcast.originate(completeVersion(SELF, 2), now);
    flush(broadcast, peers(40));
    assertThat(rumors())
        .isNotEmpty()
        .allMatch(rumor -> rumor.instruction() instanceof RelayInstruction.Hops);
  }

  @Test
  void rumorWithoutRemainingHopsIsNotRelayed() {
    Broadcast broadcast = broadcast(config());
    broadcast.relay(rumor(1, 0), actor(1), false, now);
    broadcast.relay(rumor(2, Integer.MIN_VALUE), actor(1), false, now);
    flush(broadcast, peers(20));
    assertThat(sends()).isEmpty();
    assertThat(broadcast.stats().relayed()).isZero();
  }

  @Test
  void relaySkipsSenderAndOriginAndDecrementsHops() {
    for (int seed = 0; seed < 50; seed++) {
      Broadcast broadcast = broadcast(config(), seed);
      broadcast.relay(rumor(1, 4), actor(2), false, now);
      flush(broadcast, peers(20));
      assertThat(receivers())
          .as("seed " + seed)
          .hasSize(5)
          .doesNotHaveDuplicates()
          .doesNotContain(1L, 2L);
      assertThat(rumors())
          .allMatch(rumor -> rumor.instruction().equals(new RelayInstruction.Hops(3)));
    }
  }

  @Test
  void receivedHopCountIsCappedAtLocalLimit() {
    Broadcast broadcast = broadcast(config());
    broadcast.relay(rumor(1, Integer.MAX_VALUE), actor(2), false, now);
    flush(broadcast, peers(20));
    assertThat(rumors())
        .isNotEmpty()
        .allMatch(rumor -> rumor.instruction().equals(new RelayInstruction.Hops(9)));
  }

  @Test
  void targetsIncludeNearestPeers() {
    Broadcast broadcast = broadcast(config());
    broadcast.originate(completeVersion(SELF, 1), now);
    flush(broadcast, peers(40));
    List<Long> inOrder = sends().stream().map(send -> send.to().low()).toList();
    assertThat(inOrder).hasSize(6).contains(1L, 2L);
  }

  @Test
  void resendsGoToNewPeersWithBackoffUpToLimit() {
    Broadcast broadcast = broadcast(config());
    broadcast.originate(completeVersion(SELF, 1), now);
    var recipients = new TreeSet<Long>();
    var at = new ArrayList<Duration>();
    do {
      flush(broadcast, peers(40));
      for (long receiver : receivers()) {
        assertThat(recipients.add(receiver)).as("first push to peer " + receiver).isTrue();
      }
      at.add(now.since(Moment.START));
    } while (fireTimer(broadcast));
    assertThat(at).containsExactly(Duration.ZERO, Duration.ofMillis(500), Duration.ofMillis(1_500));
    assertThat(recipients).hasSize(18);
  }

  @Test
  void changesetsForOnePeerAreBatchedPerStep() {
    Broadcast broadcast = broadcast(config());
    for (int version = 1; version <= 5; version++) {
      broadcast.originate(completeVersion(SELF, version), now);
    }
    flush(broadcast, peers(2));
    assertThat(sends()).hasSize(2);
    assertThat(rumors()).hasSize(10);
  }

  @Test
  void pushRespectsByteLimit() {
    Broadcast broadcast = broadcast(config(100));
    for (int version = 1; version <= 20; version++) {
      broadcast.originate(chunk(SELF, version, 0, 199, 199), now);
    }
    flush(broadcast, peers(1));
    assertThat(sends())
        .hasSizeGreaterThan(2)
        .allSatisfy(send ->
            assertThat(
                    ((Message.Push) send.message())
                        .rumors().stream()
                            .mapToLong(rumor -> rumor.changeset().estimatedBytes())
                            .sum())
                .isLessThanOrEqualTo(64L << 10));
    assertThat(rumors()).hasSize(20);
  }

  @Test
  void fullBacklogDropsMostSentChangesetAndReportsIt() {
    Broadcast broadcast = broadcast(config(2));
    broadcast.originate(completeVersion(SELF, 1), now);
    flush(broadcast, peers(40));
    broadcast.originate(completeVersion(SELF, 2), now);
    broadcast.originate(completeVersion(SELF, 3), now);
    flush(broadcast, peers(40));
    assertThat(effects)
        .contains(new Effect.EmitEvent(new Event.ChangesDropped(Event.Queue.BROADCAST, 1)));
    fireTimer(broadcast);
    now = now.plus(Duration.ofSeconds(1));
    flush(broadcast, peers(40));
    assertThat(rumors())
        .extracting(rumor -> rumor.changeset().version().value())
        .contains(2L, 3L)
        .doesNotContain(1L);
    assertThat(broadcast.stats().dropped()).isEqualTo(1);
  }

  @Test
  void busyLinkBatchesWhileIdleLinkSendsImmediately() {
    Broadcast broadcast = broadcast(config());
    List<Peer> peers = peersAt(Duration.ofMillis(160), 3);
    broadcast.originate(completeVersion(SELF, 1), now);
    flush(broadcast, peers);
    assertThat(sends()).as("an idle link").hasSize(3);
    for (int version = 2; version <= 4; version++) {
      now = now.plus(Duration.ofMillis(2));
      broadcast.originate(completeVersion(SELF, version), now);
      flush(broadcast, peers);
      assertThat(sends()).as("a busy link").isEmpty();
    }
    now = Moment.START.plus(Duration.ofMillis(10));
    flush(broadcast, peers);
    assertThat(sends()).hasSize(3);
    assertThat(rumors()).hasSize(9);
  }

  private static List<Peer> peersAt(Duration roundTrip, int count) {
    return peers(count).stream()
        .map(peer -> new Peer(peer.actor(), peer.address(), roundTrip))
        .toList();
  }

  private static final int LAST_BULK_CHUNK = 199;

  /// Returns a chunk of a transaction that is bulk data.
  private static Changeset.Full bulkChunk(long version, int index) {
    return chunk(SELF, version, 500L * index, 500L * index + 499, 99_999);
  }

  @Test
  void linkWithABacklogGetsSmallChangesButNoBulkData() {
    Broadcast broadcast = broadcast(config());
    broadcast.useLinks(peer -> Duration.ofMillis(peer.low() == 1 ? 500 : 0));
    broadcast.originate(bulkChunk(1, 0), now);
    broadcast.originate(completeVersion(SELF, 2), now);

    flush(broadcast, peers(2));

    assertThat(sends())
        .extracting(send -> send.to().low(), Effect.Send::isBulk)
        .containsExactlyInAnyOrder(tuple(1L, false), tuple(2L, false), tuple(2L, true));
  }

  @Test
  void lastOmittedChunkFollowsWhenTheLinkHasRoom() {
    Broadcast broadcast = broadcast(config());
    broadcast.useLinks(_ -> Duration.ofSeconds(1));
    broadcast.originate(bulkChunk(1, 0), now);
    broadcast.originate(bulkChunk(2, LAST_BULK_CHUNK), now);
    flush(broadcast, peers(1));
    now = now.plus(Duration.ofMillis(200));
    flush(broadcast, peers(1));
    assertThat(rumors()).isEmpty();

    broadcast.useLinks(Links.UNLIMITED);
    now = now.plus(Duration.ofMillis(200));
    flush(broadcast, peers(1));

    assertThat(rumors())
        .extracting(Message.Rumor::changeset)
        .containsExactly(bulkChunk(2, LAST_BULK_CHUNK));
  }

  @Test
  void ofABulkVersionThatIsReadBackLateOnlyTheLastChunkIsPushed() {
    Broadcast broadcast = broadcast(config());
    var pushed = new ArrayList<Changeset.Full>();
    for (int index = 0; index <= LAST_BULK_CHUNK; index++) {
      broadcast.originate(bulkChunk(1, index), Duration.ofSeconds(10), now);
      flush(broadcast, peers(1));
      rumors().forEach(rumor -> pushed.add(rumor.changeset()));
      now = now.plus(Duration.ofMillis(200));
      flush(broadcast, peers(1));
      rumors().forEach(rumor -> pushed.add(rumor.changeset()));
    }

    assertThat(pushed).containsExactly(bulkChunk(1, LAST_BULK_CHUNK));
  }

  @Test
  void linkThatWasFullLeavesBulkDataToSyncForSomeSeconds() {
    Broadcast broadcast = broadcast(config());
    broadcast.useLinks(_ -> Duration.ofSeconds(1));
    broadcast.originate(bulkChunk(1, 0), now);
    flush(broadcast, peers(1));
    broadcast.useLinks(Links.UNLIMITED);

    var pushedPerSecond = new int[7];
    for (int step = 0; step < 35; step++) {
      now = now.plus(Duration.ofMillis(200));
      flush(broadcast, peers(1));
      pushedPerSecond[step / 5] += rumors().size();
      broadcast.originate(bulkChunk(2 + step, LAST_BULK_CHUNK), now);
      flush(broadcast, peers(1));
      pushedPerSecond[step / 5] += rumors().size();
    }

    // One chunk a second still shows the peer its gap.
    assertThat(Arrays.copyOf(pushedPerSecond, 4)).containsOnly(1);
    assertThat(pushedPerSecond[6]).isEqualTo(5);
  }

  @Test
  void versionWhoseFirstChunkWasPushedIsPushedWhole() {
    Broadcast broadcast = broadcast(config());
    broadcast.originate(bulkChunk(1, 0), now);
    flush(broadcast, peers(1));
    broadcast.useLinks(_ -> Duration.ofSeconds(1));
    now = now.plus(Duration.ofMillis(100));

    broadcast.originate(bulkChunk(1, 1), now);
    broadcast.originate(bulkChunk(2, 0), now);
    flush(broadcast, peers(1));

    assertThat(rumors()).extracting(Message.Rumor::changeset).containsExactly(bulkChunk(1, 1));
  }

  @Test
  @Tag("long")
  void gossipModeReachesAlmostAllNodes() {
    for (long seed = 0; seed < 5; seed++) {
      var cluster =
          new BroadcastCluster(
              BroadcastCluster.Topology.uniform(60, 10),
              BroadcastConfig.DEFAULT.with(BroadcastConfig.Mode.GOSSIP),
              0,
              BroadcastCluster.Loss.DROPPED,
              seed);
      cluster.write(60, 100);
      cluster.run(10);
      assertThat(cluster.statistics(0, null).delivered()).as("seed " + seed).isGreaterThan(0.99);
      assertThat((double) cluster.payloads / cluster.deliveries).isLessThan(12);
    }
  }
}
