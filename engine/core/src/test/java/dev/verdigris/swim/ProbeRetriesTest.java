package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import java.time.Duration;
import java.util.HashSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProbeRetriesTest extends SwimFixture {
  private static final Duration USUAL = Duration.ofMillis(240);
  private static final Duration SLOW = USUAL.plus(ProbeRetries.SLOW_ACK_DELAY);

  @BeforeEach
  void measureUsualRoundTrip() {
    receive(BOB, new SwimBody.Gossip());
    fire(new TimerKey.ProbeNext());
    answerAfter(USUAL);
  }

  @Test
  void distantMemberIsSuspectedAfterOneFailedProbe() {
    answerAfter(SLOW.minusMillis(1));
    assertThat(failedProbesUntilSuspicion()).isEqualTo(1);
  }

  @Test
  void slowMemberIsSuspectedAfterThreeFailedProbes() {
    answerAfter(SLOW);
    assertThat(failedProbesUntilSuspicion()).isEqualTo(3);
  }

  @Test
  void lostPingIsRepeatedInItsPeriodAndMakesTheMemberSlow() {
    long probe = probeOf(BOB);
    fireProbeIndirect();
    assertThat(onlySent(SwimBody.Ping.class).body()).isEqualTo(new SwimBody.Ping(probe));
    receive(BOB, new SwimBody.Ack(probe));
    advanceToEndOfPeriod();
    fire(new TimerKey.ProbeNext());

    assertThat(failedProbesUntilSuspicion()).isEqualTo(3);
  }

  @Test
  void memberIsNoLongerSlowAfterTimelyAcks() {
    answerAfter(SLOW);
    for (int i = 0; i < ProbeRetries.TIMELY_ACKS_MIN; i++) {
      answerAfter(USUAL);
    }
    assertThat(failedProbesUntilSuspicion()).isEqualTo(1);
  }

  @Test
  void ackThatHasMissedItsPeriodRenewsTheRetries() {
    answerAfter(SLOW);
    long first = probeOf(BOB);
    leaveUnanswered();
    leaveUnanswered();
    receive(BOB, new SwimBody.Ack(first));
    assertThat(failedProbesUntilSuspicion()).isEqualTo(3);
  }

  @Test
  void slowMemberIsProbedAgainBeforeItsNextTurn() {
    answerAfter(SLOW);
    for (int actor = 3; actor < 30; actor++) {
      receive(identity(actor, 1), new SwimBody.Gossip());
    }
    var probes = new HashSet<Long>();
    for (int period = 0; period < 3; period++) {
      probes.add(probeOf(BOB));
      leaveUnanswered();
    }
    assertThat(probes).hasSize(3);
    assertThat(liveness(BOB)).isEqualTo(Liveness.SUSPECT);
  }

  private void answerAfter(Duration roundTrip) {
    advance(roundTrip);
    receive(BOB, new SwimBody.Ack(probeOf(BOB)));
    advance(CONFIG.probing().period().minus(roundTrip));
    fire(new TimerKey.ProbeNext());
  }

  private void leaveUnanswered() {
    fireProbeIndirect();
    advanceToEndOfPeriod();
    fire(new TimerKey.ProbeNext());
  }

  private int failedProbesUntilSuspicion() {
    int probes = 0;
    while (liveness(BOB) == Liveness.ALIVE && probes < 10) {
      leaveUnanswered();
      probes++;
    }
    return probes;
  }
}
