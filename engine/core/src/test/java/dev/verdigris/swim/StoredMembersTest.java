package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.ProtocolVersion;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoredMembersTest {
  private static final int STORED = 100;
  private static final HybridClock CLOCK = new HybridClock(() -> 1_800_000_000_000_000_000L);
  private static final Timestamp GENERATION = CLOCK.now();

  private final List<Message.SwimPacket> sent = new ArrayList<>();
  private Swim swim = new Swim(SwimConfig.DEFAULT, identity(0), CLOCK, new SplittableRandom(1));
  private Moment now = Moment.START;

  @Test
  void membersThatAPeerOmitsAreMarkedDownWithoutGossip() {
    startWithPeerThatListsNoOne();

    endPeriod();

    assertThat(swim.peers()).extracting(Peer::actor).containsExactly(SwimCluster.actor(1));
    assertThat(swim.stats().updatesPending()).isZero();
  }

  @Test
  void generationFromBeforeThisNodesStartRevivesAnOmittedMemberOnlyIfItResponds() {
    swim = new Swim(SwimConfig.DEFAULT, identityAfter(0, 60), CLOCK, new SplittableRandom(1));
    startWithPeerThatListsNoOne();
    endPeriod();
    sent.clear();
    Identity earlier = identityAfter(2, 30);
    Identity later = identityAfter(3, 61);

    receive(
        identity(1),
        new SwimBody.Feed(),
        List.of(
            new MemberUpdate(earlier, 0, Liveness.ALIVE),
            new MemberUpdate(later, 0, Liveness.ALIVE)));

    assertThat(swim.peers())
        .extracting(Peer::actor)
        .contains(later.actor())
        .doesNotContain(earlier.actor());
    assertThat(sent).extracting(Message.SwimPacket::to).contains(earlier.actor());
    receive(earlier, new SwimBody.Ack(Probe.UNTIMED), List.of());
    assertThat(swim.peers()).extracting(Peer::actor).contains(earlier.actor());
  }

  @Test
  void membersStayIfOneOfThemResponds() {
    startWithPeerThatListsNoOne();

    receive(2, new SwimBody.Ack(Probe.UNTIMED));
    endPeriod();

    assertThat(swim.peers()).hasSize(STORED);
  }

  @Test
  void memberThatIsOmittedLaterGetsAWholePeriodToo() {
    start();
    long position = Neighbors.positionOf(SwimCluster.actor(2), 0);
    receive(1, new SwimBody.MemberRange(position, position));
    now = now.plus(Duration.ofMillis(900));
    receive(1, new SwimBody.MemberRange(0, -1));

    endPeriod();

    assertThat(swim.peers()).hasSize(STORED - 1);
  }

  @Test
  void listIsComparedWithTheFirstTwoMembersThatPing() {
    start();

    IntStream.of(1, 1, 2, 3).forEach(from -> receive(from, new SwimBody.Ping(Probe.UNTIMED)));

    assertThat(sent)
        .filteredOn(packet -> packet.body() instanceof SwimBody.CompareMembers)
        .extracting(Message.SwimPacket::to)
        .containsExactly(SwimCluster.actor(1), SwimCluster.actor(2));
  }

  @Test
  void nodeThatRestartedDuringAPartitionContactsTheMembersThatAReturningPeerLists() {
    start(Liveness.DOWN);
    var timers = new ArrayList<TimerKey.Swim>();
    var rejoined =
        new Identity(SwimCluster.actor(1), SwimCluster.address(1), CLOCK.now(), ClusterId.DEFAULT);
    List<MemberUpdate> listed =
        IntStream.of(2, 3).mapToObj(i -> new MemberUpdate(identity(i), 0, Liveness.ALIVE)).toList();

    swim.receive(
        new Message.SwimPacket(
            rejoined,
            0,
            SwimCluster.actor(0),
            SwimCluster.address(0),
            new SwimBody.Gossip(),
            listed),
        now,
        effect -> {
          if (effect instanceof Effect.StartTimer(TimerKey.Swim key, _)) {
            timers.add(key);
          }
        });
    timers.forEach(key -> swim.timerFired(key, now, this::record));

    assertThat(sent).anyMatch(packet -> packet.body() instanceof SwimBody.CompareMembers);
    assertThat(sent)
        .filteredOn(packet -> packet.body() instanceof SwimBody.Announce)
        .extracting(Message.SwimPacket::to)
        .containsExactly(SwimCluster.actor(2), SwimCluster.actor(3));
  }

  private void startWithPeerThatListsNoOne() {
    start();
    receive(1, new SwimBody.MemberRange(0, -1));
  }

  private void start() {
    start(Liveness.ALIVE);
  }

  private void start(Liveness stored) {
    swim.start(
        IntStream.rangeClosed(1, STORED)
            .mapToObj(i -> new PersistedMember(new MemberUpdate(identity(i), 0, stored), null))
            .toList(),
        Moment.START,
        _ -> {});
  }

  private void endPeriod() {
    swim.timerFired(new TimerKey.ProbeNext(), Moment.START.plus(Duration.ofMillis(1_001)), _ -> {});
  }

  private void receive(int from, SwimBody body) {
    receive(identity(from), body, List.of());
  }

  private void receive(Identity from, SwimBody body, List<MemberUpdate> updates) {
    swim.receive(
        new Message.SwimPacket(
            from,
            0,
            SwimCluster.actor(0),
            SwimCluster.address(0),
            body,
            updates,
            List.of(),
            ProtocolVersion.CURRENT),
        now,
        this::record);
  }

  private void record(Effect effect) {
    if (effect instanceof Effect.Send(_, Message.SwimPacket packet, _)) {
      sent.add(packet);
    }
  }

  private static Identity identityAfter(int host, long seconds) {
    var generation = new Timestamp(GENERATION.ntp64() + (seconds << Integer.SIZE));
    return new Identity(
        SwimCluster.actor(host), SwimCluster.address(host), generation, ClusterId.DEFAULT);
  }

  private static Identity identity(int host) {
    return new Identity(
        SwimCluster.actor(host), SwimCluster.address(host), GENERATION, ClusterId.DEFAULT);
  }
}
