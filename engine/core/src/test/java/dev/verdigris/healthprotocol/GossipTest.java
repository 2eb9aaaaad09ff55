package dev.verdigris.healthprotocol;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.CheckStatus;
import dev.verdigris.healthprotocol.HealthEntry.Unknown;
import dev.verdigris.healthprotocol.HealthPacket.Delta;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.healthprotocol.HealthPacket.Updates;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import dev.verdigris.wire.HealthCodec;
import dev.verdigris.wire.WireFormat;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the replication of logs between three nodes that are connected without delay.
class GossipTest implements DirectoryWithoutProbes {
  private static final Duration STEP = Duration.ofMillis(5);

  private final TreeMap<ActorId, HealthProtocol> running = new TreeMap<>();
  private final ArrayDeque<HealthPacket> inTransit = new ArrayDeque<>();
  private final List<HealthEffect> otherEffects = new ArrayList<>();
  private Set<ActorId> deaf = Set.of();
  private Moment now = Moment.START;
  private int datagrams;

  private static ActorId actor(int node) {
    return new ActorId((long) node << 60, node);
  }

  private static Identity identity(int node, long generationSeconds) {
    return new Identity(
        actor(node),
        new NodeAddress(1, node, 8787),
        new Timestamp(generationSeconds << 32),
        ClusterId.DEFAULT);
  }

  private HealthProtocol node(int node) {
    return requireNonNull(running.get(actor(node)));
  }

  @BeforeEach
  void startNodes() {
    for (int node = 1; node <= 3; node++) {
      start(node, 1_000);
    }
    run(Duration.ofSeconds(3));
  }

  private void start(int node, long generationSeconds) {
    var protocol =
        new HealthProtocol(
            identity(node, generationSeconds),
            new HealthProtocol.Settings(Duration.ofMinutes(10), true, false),
            this,
            () -> 0,
            new SplittableRandom(node),
            this::perform,
            now);
    for (int other = 1; other <= 3; other++) {
      if (other != node) {
        protocol.onMembership(new Event.MemberUp(identity(other, 1_000)), now);
      }
    }
    protocol.announcePresence(false, now);
    running.put(actor(node), protocol);
  }

  private void perform(HealthEffect effect) {
    if (effect instanceof HealthEffect.Send(_, var packet)) {
      byte[] encoded = HealthCodec.encode(packet);
      assertThat(encoded).hasSizeLessThanOrEqualTo(WireFormat.DATAGRAM_BYTES_SAFE);
      datagrams++;
      inTransit.add(decode(encoded));
    } else {
      otherEffects.add(effect);
    }
  }

  private static HealthPacket decode(byte[] encoded) {
    try {
      return requireNonNull(HealthCodec.decode(encoded));
    } catch (MalformedMessageException malformed) {
      throw new AssertionError(malformed);
    }
  }

  private void run(Duration duration) {
    Duration step = duration.toSeconds() > 30 ? Duration.ofSeconds(1) : STEP;
    for (Moment end = now.plus(duration); end.isAfter(now); now = now.plus(step)) {
      for (HealthProtocol each : running.values()) {
        each.poll(now);
        each.checkInvariants();
      }
      while (!inTransit.isEmpty()) {
        HealthPacket packet = inTransit.remove();
        if (running.containsKey(packet.to()) && !deaf.contains(packet.to())) {
          requireNonNull(running.get(packet.to())).onPacket(packet, now);
        }
      }
    }
  }

  private static CheckResult result(String id, long time) {
    return new CheckResult(id, CheckStatus.CRITICAL, time, "");
  }

  @Test
  void flappingCheckIsLimitedToTheDatagramRateAndEndsWithItsLastResult() {
    datagrams = 0;
    for (int i = 1; i <= 2_000; i++) {
      node(1).announce(result("c", i), now);
      run(STEP);
    }
    run(Duration.ofMillis(20));

    assertThat(datagrams / 2).as("to each peer in 10 s").isBetween(1_000, 1_200);
    assertThat(node(2).changesOf(actor(1))).containsExactly(result("c", 2_000));
  }

  @Test
  void peerSuppliesALargeLogAfterItsSourceHasDied() {
    deaf = Set.of(actor(3));
    for (int i = 0; i < 3_000; i++) {
      node(1).announce(result("check " + i, 1), now);
    }
    run(Duration.ofSeconds(2));
    running.remove(actor(1));
    assertThat(node(3).changesOf(actor(1))).isEmpty();

    deaf = Set.of();
    run(Duration.ofSeconds(10));

    assertThat(node(3).changesOf(actor(1))).hasSize(3_000);
  }

  @Test
  void logsBeyondTheirMemoryLoseTheOldestResultsFirst() {
    for (int i = 0; i < 1_000; i++) {
      node(1).announce(result("check " + i, 1), now);
    }
    run(Duration.ofSeconds(3));
    long bytes = node(2).trimLogs(Long.MAX_VALUE);

    assertThat(bytes).isGreaterThan(100_000);
    assertThat(node(2).trimLogs(bytes / 2)).isBetween(bytes / 3, bytes / 2);
    assertThat(node(2).changesOf(actor(1)))
        .contains(result("check 999", 1))
        .doesNotContain(result("check 0", 1));
  }

  @Test
  void peerSuppliesTheLatestEntryOnEachSubjectOfAnUnknownKind() {
    var longest = new Unknown(200, "a", "\u00ff".repeat(Unknown.BYTES_MAX - 2));
    var otherSubject = new Unknown(200, "b", "");
    var otherKind = new Unknown(201, "a", "");
    announceOnlyToNode2(new Unknown(200, "a", "replaced"), otherSubject, otherKind, longest);

    run(Duration.ofSeconds(5));

    assertThat(entriesThatAPeerGetsFrom(3)).containsExactly(otherSubject, otherKind, longest);
  }

  @Test
  void unknownEntriesCountTowardsTheMemoryLimit() {
    announceOnlyToNode2(new Unknown(200, "a", "x".repeat(500)));

    assertThat(node(2).trimLogs(Long.MAX_VALUE)).isGreaterThan(500);
    assertThat(node(2).trimLogs(100)).isZero();
  }

  /// Continues the log of node 1, which has only its presence, as a later release would. The node then dies.
  private void announceOnlyToNode2(HealthEntry... entries) {
    running.remove(actor(1));
    Identity source = identity(1, 1_000);
    for (int i = 0; i < entries.length; i++) {
      var head = new Head(source.actor(), source.generation().unixMillis(), i + 2);
      var delta = new Delta(head, i + 1, i + 2, List.of(new Numbered(i + 2, entries[i])));
      var packet = new HealthPacket(source, actor(2), new Updates(List.of(delta), null));
      node(2).onPacket(decode(HealthCodec.encode(packet)), now);
    }
  }

  /// Asks a node for the log of node 1, and returns what follows the presence.
  private List<HealthEntry> entriesThatAPeerGetsFrom(int node) {
    var request = new HealthPacket.Heads(actor(1), actor(1), List.of(), false);
    node(node).onPacket(new HealthPacket(identity(4, 1_000), actor(node), request), now);
    return inTransit.stream()
        .flatMap(packet -> ((Updates) packet.body()).deltas().stream())
        .flatMap(delta -> delta.entries().stream())
        .skip(1)
        .map(Numbered::entry)
        .toList();
  }

  @Test
  void longestIdAndOutputFitInADatagram() {
    String id = "\u20ac".repeat(300);
    node(1)
        .announce(new CheckResult(id, CheckStatus.WARNING, 1, "a" + "\u20ac".repeat(4_000)), now);
    run(STEP);

    assertThat(node(2).changesOf(actor(1)))
        .containsExactly(new CheckResult(id, CheckStatus.WARNING, 1, "a" + "\u20ac".repeat(3)));
  }

  @Test
  void runThatStartsWithAnEarlierClockStillReplacesThePreviousOne() {
    node(1).announce(result("old", 1), now);
    run(STEP);

    start(1, 500);
    node(1).announce(result("new", 1), now);
    run(Duration.ofSeconds(3));

    assertThat(node(2).changesOf(actor(1))).containsExactly(result("new", 1));
  }

  @Test
  void entriesExpireAndAnIdleNodeSendsOneDatagramPerSecond() {
    node(1).announce(result("c", 1), now);
    run(HealthLog.RETENTION.plusSeconds(2));
    datagrams = 0;

    run(Duration.ofSeconds(10));

    assertThat(node(2).changesOf(actor(1))).isEmpty();
    assertThat(datagrams).isEqualTo(30);
  }

  @Test
  void announcementsOfADowngradedNodeAreDiscarded() {
    node(1).announce(result("c", 1), now);
    run(STEP);
    running.remove(actor(1));

    running
        .values()
        .forEach(each -> each.onMembership(new Event.MemberUp(identity(1, 2_000)), now));
    run(Duration.ofMinutes(3));

    assertThat(otherEffects)
        .filteredOn(new HealthEffect.AnnouncementsEnded(actor(1))::equals)
        .hasSize(2);
    assertThat(node(2).changesOf(actor(1))).isEmpty();
  }

  @Test
  void packetOfAnotherClusterIsIgnored() {
    Identity self = identity(1, 1_000);
    node(1)
        .onMembership(
            new Event.Rejoined(self.withGeneration(self.generation(), new ClusterId(7))), now);
    node(1).announce(result("c", 1), now);

    run(Duration.ofSeconds(3));

    assertThat(node(2).changesOf(actor(1))).isEmpty();
  }

  @Override
  public boolean isOwner(ActorId actor) {
    return false;
  }

  @Override
  public Set<String> instancesOf(ActorId owner) {
    return Set.of();
  }
}
