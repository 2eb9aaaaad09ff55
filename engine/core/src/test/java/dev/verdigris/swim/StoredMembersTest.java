package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Timestamp;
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
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoredMembersTest {
  private static final int STORED = 100;
  private static final HybridClock CLOCK = new HybridClock(() -> 1_800_000_000_000_000_000L);
  private static final Timestamp GENERATION = CLOCK.now();

  private final Swim swim =
      new Swim(SwimConfig.DEFAULT, identity(0), CLOCK, new SplittableRandom(1));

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

  private void startWithPeerThatListsNoOne() {
    swim.start(
        IntStream.rangeClosed(1, STORED)
            .mapToObj(
                i -> new PersistedMember(new MemberUpdate(identity(i), 0, Liveness.ALIVE), null))
            .toList(),
        Moment.START,
        _ -> {});
    receive(1, new SwimBody.MemberRange(0, -1));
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
        Moment.START,
        _ -> {});
  }

  private static Identity identity(int host) {
    return new Identity(
        SwimCluster.actor(host), SwimCluster.address(host), GENERATION, ClusterId.DEFAULT);
  }
}
