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
  private final Swim swim =
      new Swim(SwimConfig.DEFAULT, identity(0), CLOCK, new SplittableRandom(1));
  private Moment now = Moment.START;

  @Test
  void membersThatAPeerOmitsAreMarkedDownWithoutGossip() {
    startWithPeerThatListsNoOne();

    endPeriod();

    assertThat(swim.peers()).extracting(Peer::actor).containsExactly(SwimCluster.actor(1));
    assertThat(swim.stats().updatesPending()).isZero();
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

  private void startWithPeerThatListsNoOne() {
    start();
    receive(1, new SwimBody.MemberRange(0, -1));
  }

  private void start() {
    swim.start(
        IntStream.rangeClosed(1, STORED)
            .mapToObj(
                i -> new PersistedMember(new MemberUpdate(identity(i), 0, Liveness.ALIVE), null))
            .toList(),
        Moment.START,
        _ -> {});
  }

  private void endPeriod() {
    swim.timerFired(new TimerKey.ProbeNext(), Moment.START.plus(Duration.ofMillis(1_001)), _ -> {});
  }

  private void receive(int from, SwimBody body) {
    swim.receive(
        new Message.SwimPacket(
            identity(from),
            0,
            SwimCluster.actor(0),
            SwimCluster.address(0),
            body,
            List.of(),
            List.of(),
            ProtocolVersion.CURRENT),
        now,
        effect -> {
          if (effect instanceof Effect.Send(_, Message.SwimPacket packet)) {
            sent.add(packet);
          }
        });
  }

  private static Identity identity(int host) {
    return new Identity(
        SwimCluster.actor(host), SwimCluster.address(host), GENERATION, ClusterId.DEFAULT);
  }
}
