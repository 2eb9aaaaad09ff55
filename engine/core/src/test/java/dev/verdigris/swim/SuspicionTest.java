package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.MessageCodec;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests when members are suspected, how long they have to refute, and how flapping is damped.
class SuspicionTest extends SwimFixture {
  @Test
  void unresponsiveMemberIsSuspectedNotifiedAndDeclaredDownAfterTimeout() {
    receive(BOB, new SwimBody.Gossip());
    failProbe();
    assertThat(events()).containsExactly(new Event.MemberSuspected(BOB, List.of(ANN.actor())));
    assertThat(started(new TimerKey.Suspicion(BOB.actor())))
        .singleElement()
        .extracting(Effect.StartTimer::after)
        .isEqualTo(CONFIG.suspecting().minTimeout());
    assertThat(sent())
        .isNotEmpty()
        .allMatch(packet ->
            packet.to().equals(BOB.actor())
                && packet.updates().getFirst().equals(suspect(BOB, 0, ANN)));

    advance(CONFIG.suspecting().minTimeout());
    fire(new TimerKey.Suspicion(BOB.actor()));
    assertThat(events()).containsExactly(new Event.MemberDown(BOB, DownReason.UNRESPONSIVE));
    assertThat(onlySent(SwimBody.YouAreDown.class).updates()).containsExactly(verdict(BOB, 0, ANN));
    assertThat(swim.peers()).isEmpty();
  }

  @Test
  void verdictOnUnsuspectedMemberIsCheckedAndCanBeRefuted() {
    receive(BOB, new SwimBody.Gossip());
    receive(CYN, new SwimBody.Gossip(), verdict(BOB, 0, CYN));
    assertThat(liveness(BOB)).isEqualTo(Liveness.SUSPECT);
    assertThat(onlySent(SwimBody.Ping.class).updates()).startsWith(suspect(BOB, 0, CYN));

    receive(CYN, new SwimBody.Gossip(), alive(BOB, 1));
    receive(CYN, new SwimBody.Gossip(), verdict(BOB, 0, CYN));
    assertThat(liveness(BOB)).isEqualTo(Liveness.ALIVE);
    assertThat(sent()).noneMatch(packet -> packet.to().equals(BOB.actor()));
  }

  @Test
  void checkedVerdictTakesEffectIfTheMemberStaysSilent() {
    receive(BOB, new SwimBody.Gossip());
    receive(CYN, new SwimBody.Gossip(), verdict(BOB, 0, CYN));
    var timer = new TimerKey.Suspicion(BOB.actor());
    for (int check = 0; check < SuspicionTimer.CHECKS_PER_TIMEOUT; check++) {
      assertThat(onlySent(SwimBody.Ping.class).to()).isEqualTo(BOB.actor());
      advance(started(timer).getFirst().after());
      fire(timer);
    }
    assertThat(now.since(Moment.START)).isEqualTo(CONFIG.suspecting().minTimeout());
    assertThat(liveness(BOB)).isEqualTo(Liveness.DOWN);
  }

  @Test
  void verdictIsAcceptedOnceTheMemberHasHadTimeToRefute() {
    receive(BOB, new SwimBody.Gossip());
    receive(CYN, new SwimBody.Gossip(), suspect(BOB, 0, CYN), verdict(BOB, 0, CYN));
    assertThat(liveness(BOB)).isEqualTo(Liveness.SUSPECT);
    advance(CONFIG.suspecting().minTimeout().dividedBy(2));
    receive(CYN, new SwimBody.Gossip(), verdict(BOB, 0, CYN));
    assertThat(events()).containsExactly(new Event.MemberDown(BOB, DownReason.REPORTED));
  }

  @Test
  void verdictIsCheckedWhileGossipHasABacklogAndMembersRecoverLate() {
    receive(CYN, new SwimBody.Gossip(), suspect(BOB, 0, CYN), suspect(identity(4, 4), 0, CYN));
    advance(Duration.ofSeconds(2));
    for (int member = 10; member < 50; member++) {
      receive(CYN, new SwimBody.Gossip(), alive(identity(member, 1), 0));
    }

    receive(CYN, new SwimBody.Gossip(), alive(identity(4, 4), 1), verdict(BOB, 0, CYN));

    assertThat(liveness(BOB)).isEqualTo(Liveness.SUSPECT);
    assertThat(onlySent(SwimBody.Ping.class).to()).isEqualTo(BOB.actor());
  }

  @Test
  void extendedPeriodEndsOnTimeOnceAllTargetsHaveResponded() {
    receive(BOB, new SwimBody.Gossip(), suspect(ANN, 0));
    fire(new TimerKey.ProbeNext());
    assertThat(started(new TimerKey.ProbeNext()).getFirst().after()).hasSeconds(2);

    advance(Duration.ofMillis(100));
    receive(BOB, new SwimBody.Ack(probeOf(BOB)));

    assertThat(started(new TimerKey.ProbeNext()).getFirst().after()).hasMillis(900);
  }

  @Test
  void verdictKeepsItsAccuserOnTheWire() throws MalformedMessageException {
    var packet =
        new SwimPacket(
            CYN,
            0,
            ANN.actor(),
            ANN.address(),
            new SwimBody.Gossip(),
            List.of(verdict(BOB, 0, CYN), down(CYN, 0)));
    byte[] frame = MessageCodec.encode(packet);
    assertThat(frame).hasSize(MessageCodec.sizeOf(packet));
    assertThat(MessageCodec.decode(frame)).isEqualTo(new Decoded.Known<>(packet, 0));
  }

  private static MemberUpdate verdict(Identity member, long incarnation, Identity accuser) {
    return new MemberUpdate(member, incarnation, Liveness.DOWN, List.of(accuser.actor()));
  }

  @Test
  void failingAgainDoesNotProlongTheSuspicion() {
    receive(BOB, new SwimBody.Gossip());
    failProbe();
    advance(CONFIG.probing().directTimeout());
    fire(new TimerKey.ProbeIndirect());
    advanceToEndOfPeriod();
    fire(new TimerKey.ProbeNext());

    assertThat(started(new TimerKey.Suspicion(BOB.actor()))).isEmpty();
  }

  @Test
  void gossipedSuspicionIsTimedOnlyAfterLocalProbeFails() {
    receive(BOB, new SwimBody.Gossip());
    receive(CYN, new SwimBody.Gossip(), suspect(BOB, 0));
    receive(CYN, new SwimBody.Gossip(), down(CYN, 0));
    assertThat(liveness(BOB)).isEqualTo(Liveness.SUSPECT);
    assertThat(started(new TimerKey.Suspicion(BOB.actor()))).isEmpty();

    failProbe();
    assertThat(started(new TimerKey.Suspicion(BOB.actor()))).hasSize(1);
  }

  @Test
  void higherIncarnationEndsSuspicion() {
    receive(BOB, new SwimBody.Gossip());
    failProbe();
    receive(CYN, new SwimBody.Gossip(), alive(BOB, 1));

    assertThat(liveness(BOB)).isEqualTo(Liveness.ALIVE);
    assertThat(effects).contains(new Effect.StopTimer(new TimerKey.Suspicion(BOB.actor())));
  }

  @Test
  void noMemberIsSuspectedAfterLocalPause() {
    receive(BOB, new SwimBody.Gossip());
    fire(new TimerKey.ProbeNext());
    advance(Duration.ofSeconds(30)); // Both timers are overdue, and the ack is queued after them.
    fire(new TimerKey.ProbeIndirect());
    fire(new TimerKey.ProbeNext());

    assertThat(liveness(BOB)).isEqualTo(Liveness.ALIVE);
  }

  @Test
  void eachIndependentAccuserShortensSuspicionTimeout() {
    receive(
        BOB,
        new SwimBody.Gossip(),
        alive(CYN, 0),
        alive(identity(4, 4), 0),
        alive(identity(5, 5), 0),
        alive(identity(6, 6), 0));
    failProbe();
    Identity suspected =
        Stream.of(BOB, CYN, identity(4, 4), identity(5, 5), identity(6, 6))
            .filter(member -> liveness(member) == Liveness.SUSPECT)
            .findFirst()
            .orElseThrow();
    Identity reporter = suspected.equals(BOB) ? CYN : BOB;
    var key = new TimerKey.Suspicion(suspected.actor());
    assertThat(started(key))
        .extracting(Effect.StartTimer::after)
        .containsExactly(CONFIG.suspecting().maxTimeout());

    receive(reporter, new SwimBody.Gossip(), suspect(suspected, 0, identity(7, 7)));
    assertThat(started(key))
        .extracting(Effect.StartTimer::after)
        .containsExactly(Duration.ofSeconds(5));
    receive(reporter, new SwimBody.Gossip(), suspect(suspected, 0, identity(7, 7), ANN));
    assertThat(started(key)).isEmpty();
    assertThat(events()).isEmpty();
    advance(Duration.ofMillis(400));
    receive(reporter, new SwimBody.Gossip(), suspect(suspected, 0, identity(8, 8), identity(9, 9)));
    assertThat(started(key))
        .extracting(Effect.StartTimer::after)
        .containsExactly(Duration.ofMillis(600));
    receive(reporter, new SwimBody.Gossip(), suspect(suspected, 0, identity(10, 10)));
    assertThat(effects).isEmpty(); // Further accusers are ignored and not gossiped.
  }

  @Test
  void flappingMemberGetsMaximumSuspicionTimeout() {
    receive(BOB, new SwimBody.Gossip(), alive(CYN, 0));
    for (int incarnation = 0; incarnation < 2; incarnation++) {
      receive(CYN, new SwimBody.Gossip(), suspect(BOB, incarnation, CYN));
      receive(BOB, new SwimBody.Gossip(), alive(BOB, incarnation + 1));
    }
    // Confirmed before the local probe fails.
    receive(CYN, new SwimBody.Gossip(), suspect(BOB, 2, CYN));
    failProbe();
    assertThat(started(new TimerKey.Suspicion(BOB.actor())))
        .extracting(Effect.StartTimer::after)
        .containsExactly(CONFIG.suspecting().maxTimeout());
  }

  @Test
  void lateSuspicionTimerIsExtended() {
    receive(BOB, new SwimBody.Gossip());
    failProbe();
    advance(Duration.ofSeconds(10)); // This node was paused, so a refutation may be queued.
    fire(new TimerKey.Suspicion(BOB.actor()));
    assertThat(liveness(BOB)).isEqualTo(Liveness.SUSPECT);
    assertThat(started(new TimerKey.Suspicion(BOB.actor()))).hasSize(1);
    assertThat(swim.stats().pauses()).isEqualTo(1);

    advance(CONFIG.suspecting().minTimeout());
    fire(new TimerKey.Suspicion(BOB.actor()));
    assertThat(liveness(BOB)).isEqualTo(Liveness.DOWN);
  }

  @Test
  void silentHelpersWorsenLocalHealthAndLengthenTimeouts() {
    receive(
        BOB,
        new SwimBody.Gossip(),
        alive(CYN, 0),
        alive(identity(4, 4), 0),
        alive(identity(5, 5), 0));
    failProbe(); // Three targets with three helpers each, and no response from any.
    assertThat(swim.stats().health()).isEqualTo(2);
    assertThat(started(new TimerKey.ProbeNext()))
        .extracting(Effect.StartTimer::after)
        .containsExactly(CONFIG.probing().period().multipliedBy(3));
    assertThat(started(new TimerKey.ProbeIndirect()))
        .extracting(Effect.StartTimer::after)
        .containsExactly(CONFIG.probing().directTimeout().multipliedBy(3));
  }

  @Test
  void helperAcksPreserveLocalHealthAndProbeAcksRestoreIt() {
    receive(BOB, new SwimBody.Gossip(), alive(CYN, 0));
    fire(new TimerKey.ProbeNext());
    receive(BOB, new SwimBody.Ack(probeOf(BOB)));
    fireProbeIndirect();
    receive(BOB, new SwimBody.Pinging(CYN, probeOf(CYN)));
    advanceToEndOfPeriod();
    fire(new TimerKey.ProbeNext());
    assertThat(liveness(CYN)).isEqualTo(Liveness.SUSPECT);
    assertThat(swim.stats().health()).isZero();

    receive(BOB, new SwimBody.Gossip(), suspect(ANN, swim.incarnation()));
    assertThat(swim.stats().health()).isEqualTo(1);
    receive(BOB, new SwimBody.Ack(probeOf(BOB)));
    receive(CYN, new SwimBody.Ack(probeOf(CYN)));
    fireProbeIndirect();
    advanceToEndOfPeriod();
    fire(new TimerKey.ProbeNext());
    assertThat(swim.stats().health()).isZero();
  }

  @Test
  void accusedMembersArePingedEveryPeriod() {
    receive(
        BOB,
        new SwimBody.Gossip(),
        alive(CYN, 0),
        alive(identity(4, 4), 0),
        alive(identity(5, 5), 0),
        alive(identity(6, 6), 0));
    failProbe();
    fireProbeIndirect();
    advance(CONFIG.probing().period().multipliedBy(9));
    List<ActorId> accused =
        swim.members().stream()
            .filter(member -> member.liveness() == Liveness.SUSPECT)
            .map(member -> member.identity().actor())
            .toList();
    fire(new TimerKey.ProbeNext());
    assertThat(accused).hasSize(CONFIG.probing().targets());
    assertThat(sent())
        .filteredOn(packet -> packet.body() instanceof SwimBody.Ping)
        .extracting(SwimPacket::to)
        .containsAll(accused);
  }

  @Test
  void flappingMemberIsUpdatedLocallyButDampedInGossip() {
    receive(CYN, new SwimBody.Gossip());
    int gossiped = 0;
    for (int generation = 20; generation < 60; generation += 2) {
      Identity identity = identity(2, generation);
      receive(identity, new SwimBody.Gossip());
      gossiped += gossipsAbout(identity) ? 1 : 0;
      assertThat(liveness(identity)).isEqualTo(Liveness.ALIVE);
      receive(CYN, new SwimBody.Gossip(), down(identity, 0));
      assertThat(liveness(identity)).isEqualTo(Liveness.DOWN);
      gossiped += gossipsAbout(identity) ? 1 : 0;
    }
    assertThat(gossiped).isEqualTo(CONFIG.gossiping().flapAllowance());
    assertThat(swim.stats().updatesSuppressed()).isEqualTo(40 - gossiped);
    assertThat(swim.flappingMembers(now)).containsExactly(identity(2, 20).actor());
    assertThat(swim.flappingMembers(now.plus(FlapDamping.FLAPPING_PERIOD))).isEmpty();

    receive(identity(2, 70), new SwimBody.Gossip());
    advance(CONFIG.gossiping().flapRefillPeriod());
    fire(new TimerKey.ProbeNext());
    assertThat(sent()).anyMatch(packet -> packet.updates().contains(alive(identity(2, 70), 0)));
  }

  /// Returns whether any of the next gossip packets contains an update about the member.
  private boolean gossipsAbout(Identity member) {
    for (int i = 0; i < 20; i++) {
      fire(new TimerKey.GossipNext());
      if (sent().stream()
          .flatMap(packet -> packet.updates().stream())
          .anyMatch(update -> update.member().equals(member))) {
        return true;
      }
    }
    return false;
  }
}
