package dev.verdigris.intake;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerClocksTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration TRUE_TIME = Duration.ofDays(20_000);

  private Duration localTime = TRUE_TIME;
  private final PeerClocks clocks = new PeerClocks(new HybridClock(() -> localTime.toNanos()));
  private final List<Event> events = new ArrayList<>();

  private void observePeer(int peer, Duration time) {
    clocks.observePeer(
        new ActorId(0, peer),
        Timestamp.ofUnixNanos(time.toNanos()),
        effect -> events.add(((Effect.EmitEvent) effect).event()));
  }

  @Test
  void laggingClockIsReportedOnceAndOnRecovery() {
    observePeer(1, TRUE_TIME.minusSeconds(2));
    observePeer(2, TRUE_TIME.minus(HOUR));
    observePeer(2, TRUE_TIME.minus(HOUR));
    observePeer(1, TRUE_TIME.minusSeconds(2));
    assertThat(events).containsExactly(new Event.ClockBehind(new ActorId(0, 2), HOUR));
    observePeer(2, TRUE_TIME);
    assertThat(events).last().isEqualTo(new Event.ClockBehind(new ActorId(0, 2), Duration.ZERO));
  }

  @Test
  void localClockIsReportedWhenMostPeersAgree() {
    for (Duration error : List.of(HOUR, HOUR.negated())) {
      localTime = TRUE_TIME.plus(error);
      observePeer(1, TRUE_TIME);
      observePeer(2, TRUE_TIME);
      observePeer(3, TRUE_TIME.plus(HOUR));
      observePeer(1, TRUE_TIME);
      assertThat(events)
          .filteredOn(Event.LocalClockSkewed.class::isInstance)
          .containsExactly(new Event.LocalClockSkewed(error));
      localTime = TRUE_TIME;
      observePeer(1, TRUE_TIME);
      observePeer(2, TRUE_TIME);
      events.clear();
    }
  }

  @Test
  void messagesThatWaitedDuringAFreezeReportNoSkew() {
    observePeer(1, TRUE_TIME);
    localTime = TRUE_TIME.plusSeconds(40);
    for (int second = 0; second <= 40; second++) {
      observePeer(1 + second % 2, TRUE_TIME.plusSeconds(second));
    }

    assertThat(events).isEmpty();
  }

  @Test
  void localClockThatJumpsAheadIsReportedAfterTheBacklogPeriod() {
    observePeer(1, TRUE_TIME);
    for (int second = 0; second < 10; second++) {
      localTime = TRUE_TIME.plus(HOUR).plusSeconds(second);
      observePeer(1 + second % 2, TRUE_TIME.plusSeconds(second));
    }

    assertThat(events).contains(new Event.LocalClockSkewed(HOUR));
  }

  @Test
  void localClockIsNotBlamedWithOnlyOnePeer() {
    observePeer(1, TRUE_TIME.plus(HOUR));
    assertThat(events).singleElement().isInstanceOf(Event.ClockDrift.class);
  }
}
