package dev.verdigris.broadcast;

import static dev.verdigris.model.Samples.actor;
import static dev.verdigris.model.Samples.chunk;
import static dev.verdigris.model.Samples.completeVersion;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlumtreeTest {
  private static final ActorId SELF = actor(0);
  private static final Peer NEAR = peer(1, 4);
  private static final Peer FAR = peer(2, 40);

  private final List<Message.Push> pushes = new ArrayList<>();
  private final List<Peer> peers = new ArrayList<>(List.of(NEAR, FAR));
  private Moment now = Moment.START;
  private Moment timer = Moment.START;

  private static Peer peer(int number, long rttMillis) {
    return new Peer(
        actor(number), new NodeAddress(0, number, 1), Duration.ofMillis(rttMillis), null, 1, false);
  }

  private Broadcast broadcast() {
    return broadcast(BroadcastLimits.DEFAULT);
  }

  private Broadcast broadcast(BroadcastLimits limits) {
    List<Peer> known = List.copyOf(peers);
    return new Broadcast(
        BroadcastConfig.DEFAULT.with(limits),
        SELF,
        ClusterId.DEFAULT,
        new Broadcast.Roster(() -> known, () -> 1),
        new SplittableRandom(1));
  }

  /// Ends the step and returns the pushes that it sent.
  private List<Message.Push> flush(Broadcast broadcast) {
    pushes.clear();
    broadcast.flush(
        now,
        effect -> {
          switch (effect) {
            case Effect.Send(_, Message.Push push, _) -> pushes.add(push);
            case Effect.StartTimer(TimerKey.PushDue _, var after) -> timer = now.plus(after);
            default -> {}
          }
        });
    return List.copyOf(pushes);
  }

  /// Fires the timer until it is no longer restarted, and returns all pushes sent.
  private List<Message.Push> drain(Broadcast broadcast) {
    var all = new ArrayList<>(flush(broadcast));
    while (timer.isAfter(now)) {
      now = timer;
      broadcast.timerFired();
      all.addAll(flush(broadcast));
    }
    return all;
  }

  private static List<Message.Rumor> rumors(List<Message.Push> pushes) {
    return pushes.stream().flatMap(push -> push.rumors().stream()).toList();
  }

  private static List<RumorId> requested(List<Message.Push> pushes) {
    return pushes.stream().flatMap(push -> push.requested().stream()).toList();
  }

  @Test
  void instructionThatAnotherCopyHasOvertakenIsFollowedOnce() {
    Broadcast broadcast = broadcast();
    Changeset.Full chunk = completeVersion(actor(9), 1);
    broadcast.relay(new Message.Rumor(chunk, RelayInstruction.NONE), NEAR.actor(), false, now);
    assertThat(rumors(drain(broadcast))).isEmpty();
    var late =
        new Message.Rumor(
            chunk,
            new RelayInstruction.Slice(ClusterMap.firstPosition(1), ClusterMap.lastPosition(1), 0));

    broadcast.onDuplicate(late, NEAR.actor(), true, now);
    assertThat(rumors(drain(broadcast))).hasSize(peers.size() - 1);

    broadcast.onDuplicate(late, NEAR.actor(), true, now);
    assertThat(rumors(drain(broadcast))).isEmpty();
  }

  private static BroadcastConfig withBatchDelay(int millis) {
    return BroadcastConfig.DEFAULT.with(BatchPolicy.DEFAULT.withDelay(Duration.ofMillis(millis)));
  }

  private static BroadcastLimits smallLimits(
      int cacheEntriesMax, int responsesMax, int missingMax, int missingPerPeerMax) {
    BroadcastLimits all = BroadcastLimits.DEFAULT;
    return new BroadcastLimits(
        all.pendingMax(),
        all.pendingBytesMax(),
        all.peerWaitingBytesMax(),
        all.pushBytesMax(),
        all.cacheTtl(),
        cacheEntriesMax,
        all.cacheBytesMax(),
        responsesMax,
        missingMax,
        missingPerPeerMax,
        all.pendingIdsMax());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 40})
  @Tag("long")
  void globalClusterDeliversToAllWithFewDuplicates(int delayMillis) {
    for (long seed = 1; seed <= 2; seed++) {
      var cluster =
          new BroadcastCluster(
              GeoTopology.create(200),
              withBatchDelay(delayMillis),
              0,
              BroadcastCluster.Loss.DROPPED,
              seed);
      cluster.write(200, 200);
      cluster.run(6);
      BroadcastCluster.Statistics statistics = cluster.statistics(0, null);
      assertThat(statistics.delivered()).as("seed " + seed).isEqualTo(1);
      assertThat(statistics.p50()).as("seed " + seed).isLessThan(135 + delayMillis);
      assertThat(statistics.max()).as("seed " + seed).isLessThan(180 + delayMillis);
      assertThat(statistics.extra()).as("seed " + seed).isLessThan(0.25);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 40})
  @Tag("long")
  void lostRumorsAreRequestedAndArriveQuickly(int delayMillis) {
    for (long seed = 1; seed <= 2; seed++) {
      var cluster =
          new BroadcastCluster(
              GeoTopology.create(200),
              withBatchDelay(delayMillis),
              0.05,
              BroadcastCluster.Loss.DROPPED,
              seed);
      cluster.write(200, 200);
      cluster.run(6);
      BroadcastCluster.Statistics statistics = cluster.statistics(0, null);
      assertThat(statistics.delivered()).as("seed " + seed).isGreaterThan(0.9999);
      // The rumor waits for a batch, and so does the advertisement that repairs its loss.
      assertThat(statistics.p50()).as("seed " + seed).isLessThan(150 + 2 * delayMillis);
    }
  }

  @Test
  @Tag("long")
  void reachesLiveNodesDespiteUndetectedCrashes() {
    for (long seed = 1; seed <= 2; seed++) {
      var cluster = clusterWithCrashedHosts(seed);
      int from = cluster.written.size();
      cluster.write(100, 100);
      cluster.run(8);
      assertThat(cluster.statistics(from, null).delivered())
          .as("seed " + seed)
          .isGreaterThan(0.997);
      assertThat(cluster.statistics(from, null).eachP99()).as("seed " + seed).isLessThan(170);
    }
  }

  /// The announcement, its delays, the request and the response take two round trips between the zones.
  /// Opening a connection would take two more.
  @Test
  void zoneWhoseEntryNodesHaveCrashedIsRepairedOverOpenConnections() {
    int[] regions = IntStream.range(0, 300).map(host -> host % 3).toArray();
    double[][] rttMillis = {{1, 200, 200}, {200, 1, 200}, {200, 200, 1}};
    var cluster =
        new BroadcastCluster(
            new BroadcastCluster.Topology(regions, rttMillis, false),
            BroadcastConfig.DEFAULT,
            0,
            BroadcastCluster.Loss.DROPPED,
            1);
    BroadcastCluster.Host writer = cluster.hosts.getFirst();
    writer.write();
    cluster.run(2);
    var entryNodes = new BitSet();
    cluster.hosts.forEach(host -> entryNodes.set(host.index, host.isEntryNode));
    assertThat(entryNodes.cardinality()).isEqualTo(2 * TreeConfig.DEFAULT.entries());
    cluster.crash(entryNodes);

    writer.write();
    cluster.run(2);

    assertThat(cluster.statistics(1, null).max()).isLessThan(500);
    assertThat(cluster.remoteRequestsToNonNeighbors).isZero();
  }

  @Test
  void zonesOfAllSizesHaveSimilarNumbersOfRemoteAdvertisers() {
    int[] sizes = {300, 200, 200, 90, 10};
    var members = new ArrayList<Peer>();
    for (int zone = 1; zone <= sizes.length; zone++) {
      for (int i = 0; i < sizes[zone - 1]; i++) {
        members.add(new Peer(actor(members.size()), NEAR.address(), null, null, zone, false));
      }
    }
    var map = new ClusterMap(members);
    var random = new SplittableRandom(1);

    var advertisers = new int[sizes.length];
    for (Peer member : members) {
      List<Peer> neighbors = random.ints(24, 0, members.size()).mapToObj(members::get).toList();
      Peer chosen = Tree.remoteLazyNeighbor(map, ClusterMap.positionOf(member), neighbors);
      advertisers[Objects.requireNonNull(chosen).zone() - 1]++;
    }

    assertThat(IntStream.of(advertisers)).allMatch(count -> count > 80 && count < 240);
  }

  @Test
  void treeAvoidsSuspectedRelays() {
    for (long seed = 1; seed <= 2; seed++) {
      var cluster = clusterWithCrashedHosts(seed);
      var dead = new BitSet();
      dead.set(0, 200);
      dead.andNot(cluster.aliveHosts());
      cluster.setMembership(dead, new BitSet());
      int from = cluster.written.size();
      long before = cluster.requests;
      cluster.write(100, 100);
      cluster.run(8);
      BroadcastCluster.Statistics statistics = cluster.statistics(from, null);
      assertThat(statistics.delivered()).as("seed " + seed).isEqualTo(1);
      assertThat(statistics.p99()).as("seed " + seed).isLessThan(180);
      assertThat(cluster.requests - before).as("requests, seed " + seed).isLessThan(100 * 20);
    }
  }

  private static BroadcastCluster clusterWithCrashedHosts(long seed) {
    var cluster =
        new BroadcastCluster(
            GeoTopology.create(200),
            BroadcastConfig.DEFAULT,
            0,
            BroadcastCluster.Loss.DROPPED,
            seed);
    cluster.write(20, 200);
    cluster.run(2);
    var dead = new BitSet();
    var random = new SplittableRandom(seed);
    while (dead.cardinality() < 40) {
      dead.set(random.nextInt(200));
    }
    cluster.crash(dead);
    return cluster;
  }

  @Test
  void concurrentWritersShareMessagesInUniformCluster() {
    var cluster =
        new BroadcastCluster(
            BroadcastCluster.Topology.uniform(25, 200),
            BroadcastConfig.DEFAULT,
            0,
            BroadcastCluster.Loss.DROPPED,
            1);
    cluster.write(1_000, 100);
    cluster.run(15);
    BroadcastCluster.Statistics statistics = cluster.statistics(0, null);
    assertThat(statistics.delivered()).isEqualTo(1);
    assertThat(statistics.messagesPerWrite()).isLessThan(12);
    assertThat(statistics.p50()).isLessThanOrEqualTo(250);
    assertThat(statistics.max()).isLessThanOrEqualTo(400);
  }

  @Test
  void directlyPushedRumorIsAdvertisedToOnePeerAfterDelay() {
    peers.add(peer(3, 4));
    peers.add(peer(4, 4));
    Broadcast broadcast = broadcast();
    broadcast.relay(
        new Message.Rumor(completeVersion(NEAR.actor(), 1), RelayInstruction.NONE),
        NEAR.actor(),
        false,
        now);
    now = now.plus(Duration.ofMillis(249));
    assertThat(flush(broadcast)).isEmpty();
    now = now.plus(Duration.ofMillis(1));
    assertThat(flush(broadcast)).hasSize(1).allMatch(push -> push.advertised().size() == 1);
  }

  @Test
  void advertisedRumorIsRequestedAfterGracePeriod() {
    Broadcast broadcast = broadcast();
    RumorId id = RumorId.of(completeVersion(actor(9), 1));
    broadcast.onAdvertised(id, FAR.actor(), now);
    broadcast.onAdvertised(id, NEAR.actor(), now);
    assertThat(flush(broadcast)).as("no request during the grace period").isEmpty();
    now = now.plus(Duration.ofMillis(20));
    List<Message.Push> sent = flush(broadcast);
    assertThat(requested(sent)).containsExactly(id);
  }

  @Test
  void nearAdvertiserIsAskedWhileRequestToFarOneIsPending() {
    Broadcast broadcast = broadcastWithOnlyNeighbor(FAR);
    RumorId id = RumorId.of(completeVersion(actor(9), 1));
    broadcast.onAdvertised(id, FAR.actor(), now);
    now = now.plus(Duration.ofMillis(20));
    assertThat(requested(flushTo(FAR, broadcast))).containsExactly(id);

    broadcast.onAdvertised(id, NEAR.actor(), now);
    now = now.plus(Duration.ofMillis(2));

    assertThat(requested(flushTo(NEAR, broadcast))).containsExactly(id);
  }

  @Test
  void rumorFromOwnZoneIsAdvertisedToRemoteNeighborUnlessBulky() {
    var remote =
        new Peer(actor(3), new NodeAddress(0, 3, 1), Duration.ofMillis(90), null, 2, false);
    peers.add(remote);
    Broadcast broadcast = broadcastWithOnlyNeighbor(remote);
    Changeset.Full small = completeVersion(actor(9), 1);
    Changeset.Full bulky = chunk(actor(9), 2, 0, 99, 99);

    broadcast.relay(new Message.Rumor(small, RelayInstruction.NONE), NEAR.actor(), false, now);
    broadcast.relay(new Message.Rumor(bulky, RelayInstruction.NONE), NEAR.actor(), false, now);
    now = now.plus(Duration.ofMillis(100));

    assertThat(flushTo(remote, broadcast))
        .flatMap(Message.Push::advertised)
        .containsExactly(RumorId.of(small));
  }

  private Broadcast broadcastWithOnlyNeighbor(Peer neighbor) {
    var roster = new Broadcast.Roster(() -> peers, () -> List.of(neighbor), () -> 1);
    return new Broadcast(
        BroadcastConfig.DEFAULT, SELF, ClusterId.DEFAULT, roster, new SplittableRandom(1));
  }

  /// Ends the step and returns the pushes that it sent to one peer.
  private List<Message.Push> flushTo(Peer peer, Broadcast broadcast) {
    var sent = new ArrayList<Message.Push>();
    broadcast.flush(
        now,
        effect -> {
          if (effect instanceof Effect.Send(var to, Message.Push push, _)
              && to.equals(peer.address())) {
            sent.add(push);
          }
        });
    return sent;
  }

  @Test
  void receivedRumorIsNotRequested() {
    Broadcast broadcast = broadcast();
    Changeset.Full chunk = completeVersion(actor(9), 1);
    broadcast.onAdvertised(RumorId.of(chunk), NEAR.actor(), now);
    broadcast.relay(new Message.Rumor(chunk, RelayInstruction.NONE), FAR.actor(), false, now);
    assertThat(requested(drain(broadcast))).isEmpty();
  }

  @Test
  void requestsStopAtLimit() {
    Broadcast broadcast = broadcast();
    broadcast.onAdvertised(RumorId.of(completeVersion(actor(9), 1)), NEAR.actor(), now);
    assertThat(requested(drain(broadcast))).hasSize(TreeConfig.DEFAULT.requestsMax());
    assertThat(broadcast.stats().missing()).isZero();
  }

  @Test
  void advertisementFloodIsLimitedPerPeer() {
    Broadcast broadcast = broadcast(smallLimits(100, 10, 30, 20));
    for (int version = 1; version <= 1_000; version++) {
      broadcast.onAdvertised(RumorId.of(completeVersion(actor(9), version)), NEAR.actor(), now);
    }
    assertThat(broadcast.stats().missing()).isEqualTo(20);
    assertThat(broadcast.stats().missingRejected()).isEqualTo(980);
    broadcast.onAdvertised(RumorId.of(completeVersion(actor(8), 1)), FAR.actor(), now);
    assertThat(broadcast.stats().missing()).isEqualTo(21);
    assertThat(requested(drain(broadcast))).hasSizeLessThanOrEqualTo(21 * 6);
    assertThat(broadcast.stats().missing()).isZero();
  }

  @Test
  void repeatedRequestsFromOnePeerGetTwoCopies() {
    Broadcast broadcast = broadcast();
    Changeset.Full chunk = completeVersion(actor(9), 1);
    broadcast.relay(new Message.Rumor(chunk, RelayInstruction.NONE), FAR.actor(), false, now);
    for (int i = 0; i < 100; i++) {
      broadcast.onRequested(RumorId.of(chunk), NEAR.actor(), now);
      broadcast.onRequested(RumorId.of(completeVersion(actor(9), 2)), NEAR.actor(), now);
    }
    assertThat(rumors(drain(broadcast)))
        .hasSize(RecentChangesetCache.RESPONSES_PER_PEER_MAX)
        .allMatch(rumor -> rumor.instruction().equals(RelayInstruction.NONE));
    assertThat(broadcast.stats().rejected()).isEqualTo(198);
  }

  @Test
  void responsesPerChangesetAreLimited() {
    for (int i = 3; i < 40; i++) {
      peers.add(peer(i, 4));
    }
    Broadcast broadcast = broadcast(smallLimits(100, 10, 30, 20));
    Changeset.Full chunk = completeVersion(actor(99), 1);
    broadcast.relay(new Message.Rumor(chunk, RelayInstruction.NONE), FAR.actor(), false, now);
    peers.forEach(peer -> broadcast.onRequested(RumorId.of(chunk), peer.actor(), now));
    assertThat(rumors(drain(broadcast))).hasSize(10);
  }

  @Test
  void cacheEvictsOldestEntriesAtLimit() {
    Broadcast broadcast = broadcast(smallLimits(5, 10, 30, 20));
    for (int version = 1; version <= 50; version++) {
      broadcast.relay(
          new Message.Rumor(completeVersion(actor(9), version), RelayInstruction.NONE),
          FAR.actor(),
          false,
          now);
    }
    assertThat(broadcast.stats().cached()).isEqualTo(5);
    broadcast.onRequested(RumorId.of(completeVersion(actor(9), 1)), NEAR.actor(), now);
    assertThat(rumors(drain(broadcast))).isEmpty();
    assertThat(broadcast.stats().rejected()).isEqualTo(1);
  }

  @Test
  void cacheEntriesExpireWhileIdle() {
    Broadcast broadcast = broadcast();
    broadcast.relay(
        new Message.Rumor(completeVersion(actor(9), 1), RelayInstruction.NONE),
        FAR.actor(),
        false,
        now);
    drain(broadcast);
    assertThat(broadcast.stats().cached()).isEqualTo(1);
    now = now.plus(BroadcastLimits.DEFAULT.cacheTtl()).plus(Duration.ofSeconds(1));
    flush(broadcast);
    assertThat(broadcast.stats().cached()).isZero();
  }

  @Test
  void ignoresAdvertisementsAndRequestsFromNonMembers() {
    Broadcast broadcast = broadcast();
    Changeset.Full chunk = completeVersion(actor(9), 1);
    broadcast.relay(new Message.Rumor(chunk, RelayInstruction.NONE), FAR.actor(), false, now);
    broadcast.onRequested(RumorId.of(chunk), actor(77), now);
    broadcast.onAdvertised(RumorId.of(completeVersion(actor(9), 2)), actor(77), now);
    assertThat(drain(broadcast))
        .allMatch(push -> push.rumors().isEmpty() && push.requested().isEmpty());
  }

  /// For any slice that a peer specifies, a new rumor is relayed to each peer at most once.
  @Test
  void noRelayInstructionCausesTwoPushesToOnePeer() {
    for (long seed = 0; seed < 300; seed++) {
      var random = new SplittableRandom(seed);
      peers.clear();
      for (int i = 1; i <= 1 + random.nextInt(120); i++) {
        peers.add(
            new Peer(
                actor(i),
                new NodeAddress(0, i, 1),
                Duration.ofMillis(random.nextInt(300)),
                null,
                random.nextInt(6),
                random.nextInt(5) == 0));
      }
      Broadcast broadcast = broadcast();
      long a = ClusterMap.positionOf(actor(random.nextInt(121)), random.nextInt(6));
      long b = ClusterMap.positionOf(actor(random.nextInt(121)), random.nextInt(6));
      broadcast.relay(
          new Message.Rumor(
              completeVersion(actor(500), 1),
              new RelayInstruction.Slice(Math.min(a, b), Math.max(a, b), random.nextInt(17))),
          actor(1),
          false,
          now);
      var receivers = new ArrayList<NodeAddress>();
      broadcast.flush(
          now,
          effect -> {
            if (effect instanceof Effect.Send(var to, Message.Push push, _)
                && !push.rumors().isEmpty()) {
              receivers.add(to);
            }
          });
      assertThat(receivers)
          .as("seed " + seed)
          .doesNotHaveDuplicates()
          .doesNotContain(new NodeAddress(0, 1, 1));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 40})
  @Tag("long")
  @Tag("extended")
  void nodesOfALargeClusterExchangeMessagesWithFewPeersWhileAllWrite(int delayMillis) {
    var oneRegion = new BroadcastCluster.Topology(new int[600], new double[][] {{1}}, false);
    for (var topology : List.of(GeoTopology.create(600), oneRegion)) {
      var cluster =
          new BroadcastCluster(
              topology, withBatchDelay(delayMillis), 0, BroadcastCluster.Loss.DROPPED, 1);
      cluster.write(600, 200);
      cluster.run(4);
      BroadcastCluster.Statistics statistics = cluster.statistics(0, null);
      assertThat(statistics.delivered()).isEqualTo(1);
      assertThat(statistics.p99()).isLessThan((topology == oneRegion ? 5 : 150) + delayMillis);
      assertThat(statistics.extra()).isLessThan(0.3);
      assertThat(
              cluster.hosts.stream()
                  .mapToInt(host -> host.contacts.cardinality())
                  .max()
                  .orElseThrow())
          .isLessThan(200);
    }
  }

  /// The slices that the writer and its relays delegate cover every member exactly once.
  @Test
  void slicesPartitionTheCluster() {
    for (long seed = 0; seed < 40; seed++) {
      var random = new SplittableRandom(seed);
      int hosts = 1 + random.nextInt(TreeConfig.DEFAULT.hublessPeersMax());
      int regions = 1 + random.nextInt(50);
      var rtt = new double[regions][regions];
      for (double[] row : rtt) {
        java.util.Arrays.fill(row, 40);
      }
      var region = new int[hosts];
      for (int i = 0; i < hosts; i++) {
        region[i] = random.nextInt(regions);
      }
      var cluster =
          new BroadcastCluster(
              new BroadcastCluster.Topology(region, rtt, random.nextInt(4) == 0),
              BroadcastConfig.DEFAULT,
              0,
              BroadcastCluster.Loss.DROPPED,
              seed);
      cluster.write(1, 1);
      cluster.run(0.35);
      assertThat(cluster.statistics(0, null).delivered()).as("seed " + seed).isEqualTo(1);
      assertThat(cluster.duplicates).as("seed " + seed).isLessThanOrEqualTo(cluster.requests);
      assertThat(cluster.requests)
          .as("premature requests, seed " + seed)
          .isLessThanOrEqualTo(1 + hosts / 10);
    }
  }

  @Test
  void requestedRumorIsAlsoAdvertisedToAdjacentPeers() {
    for (int number = 3; number <= 60; number++) {
      peers.add(peer(number, 4));
    }
    int listeners = TreeConfig.DEFAULT.lazyPeers();
    assertThat(advertisementCount(Duration.ZERO)).isLessThanOrEqualTo(listeners);
    assertThat(advertisementCount(Duration.ofMillis(3))).isGreaterThan(listeners);
  }

  @Test
  void unzonedMembersHaveNoAdjacentPeers() {
    var unzoned =
        new ClusterMap(
            List.of(new Peer(actor(1), new NodeAddress(0, 1, 1), Duration.ofMillis(200))));
    assertThat(Tree.adjacentPeers(unzoned, ClusterMap.positionOf(SELF, 0))).isEmpty();
  }

  /// Returns how many peers get an advertisement for a rumor that arrives `delay` after it was
  /// advertised to this node.
  private long advertisementCount(Duration delay) {
    Broadcast broadcast = broadcast();
    var rumor = new Message.Rumor(completeVersion(actor(99), 1), RelayInstruction.NONE);
    broadcast.onAdvertised(RumorId.of(rumor.changeset()), NEAR.actor(), now);
    now = now.plus(delay);
    flush(broadcast);
    broadcast.relay(rumor, NEAR.actor(), false, now);
    now = now.plus(Duration.ofMillis(100));
    return flush(broadcast).stream().filter(push -> !push.advertised().isEmpty()).count();
  }

  /// The load is 1.5 times the maximum commit rate of a node with two CPUs.
  @Test
  void sustainedLoadReachesTwoPeersWithoutDrops() {
    long bytesPerSecond = 16L << 20;
    Broadcast broadcast = broadcast();
    long versions = 0;
    long sent = 0;
    for (long bytes = 0; bytes < 4 * bytesPerSecond; ) {
      Changeset.Full next = chunk(SELF, ++versions, 0, 99, 99);
      bytes += next.estimatedBytes();
      now = Moment.START.plus(Duration.ofSeconds(bytes).dividedBy(bytesPerSecond));
      broadcast.originate(next, now);
      sent += rumors(flush(broadcast)).size();
    }

    assertThat(broadcast.stats().dropped()).isZero();
    assertThat(sent).isGreaterThan(2 * versions * 99 / 100);
  }

  @Test
  void smallSingleZoneClusterUsesSmallerCache() {
    assertThat(cachedAfter(RecentChangesetCache.SMALL_CLUSTER_CAPACITY + 1))
        .isEqualTo(RecentChangesetCache.SMALL_CLUSTER_CAPACITY);

    peers.add(new Peer(actor(3), new NodeAddress(0, 3, 1), Duration.ofMillis(90), null, 2, false));
    assertThat(cachedAfter(RecentChangesetCache.SMALL_CLUSTER_CAPACITY + 1))
        .isEqualTo(RecentChangesetCache.SMALL_CLUSTER_CAPACITY + 1);
  }

  @Test
  void writerThatKnowsFewZonesOfALargeClusterPushesOnlyToHubs() {
    for (int number = 10; number < 800; number++) {
      peers.add(new Peer(actor(number), new NodeAddress(0, number, 1), null));
    }
    Broadcast broadcast = broadcast();

    broadcast.originate(completeVersion(SELF, 1), now);

    assertThat(rumors(flush(broadcast)))
        .hasSize(4)
        .allMatch(rumor -> rumor.instruction() instanceof RelayInstruction.Share);
  }

  @Test
  void isolatedNodeUsesSmallerCache() {
    peers.clear();
    var unzonedRoster = new Broadcast.Roster(() -> peers, () -> 0);
    var broadcast =
        new Broadcast(
            BroadcastConfig.DEFAULT,
            SELF,
            ClusterId.DEFAULT,
            unzonedRoster,
            new SplittableRandom(1));
    for (int version = 1; version <= RecentChangesetCache.SMALL_CLUSTER_CAPACITY + 1; version++) {
      broadcast.originate(completeVersion(SELF, version), now);
    }

    assertThat(broadcast.stats().cached()).isEqualTo(RecentChangesetCache.SMALL_CLUSTER_CAPACITY);
  }

  @Test
  void cacheGrowsWithFrequentRequestsButNotRareOnes() {
    assertThat(cachedAfter(1_000, 1)).isEqualTo(1_000);
    assertThat(cachedAfter(1_000, 2 * RecentChangesetCache.CAPACITY_PER_REQUEST))
        .isLessThanOrEqualTo(
            RecentChangesetCache.SMALL_CLUSTER_CAPACITY
                + RecentChangesetCache.CAPACITY_PER_REQUEST);
  }

  private long cachedAfter(int versions) {
    return cachedAfter(versions, Integer.MAX_VALUE);
  }

  private long cachedAfter(int versions, int requestInterval) {
    Broadcast broadcast = broadcast();
    for (int version = 1; version <= versions; version++) {
      now = now.plus(Duration.ofMillis(2)); // Bulk data would not be cached.
      broadcast.originate(completeVersion(SELF, version), now);
      if (version % requestInterval == 0) {
        broadcast.onRequested(RumorId.of(completeVersion(SELF, version)), NEAR.actor(), now);
      }
    }
    return broadcast.stats().cached();
  }
}
