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
  private static final Duration RIGHT = Duration.ofDays(20_000);

  private Duration ours = RIGHT;
  private final PeerClocks clocks = new PeerClocks(new HybridClock(() -> ours.toNanos()));
  private final List<Event> events = new ArrayList<>();

  private void told(int peer, Duration time) {
    clocks.told(
        new ActorId(0, peer),
        Timestamp.ofUnixNanos(time.toNanos()),
        effect -> events.add(((Effect.Announce) effect).event()));
  }

  @Test
  void aClockThatIsBehindIsAnnouncedOnceAndWhenItIsRightAgain() {
    told(1, RIGHT.minusSeconds(2));
    told(2, RIGHT.minus(HOUR));
    told(2, RIGHT.minus(HOUR));
    told(1, RIGHT.minusSeconds(2));
    assertThat(events).containsExactly(new Event.ClockBehind(new ActorId(0, 2), HOUR));
    told(2, RIGHT);
    assertThat(events).last().isEqualTo(new Event.ClockBehind(new ActorId(0, 2), Duration.ZERO));
  }

  @Test
  void ourClockIsTheWrongOneWhereMostOthersAgree() {
    for (Duration error : List.of(HOUR, HOUR.negated())) {
      ours = RIGHT.plus(error);
      told(1, RIGHT);
      told(2, RIGHT);
      told(3, RIGHT.plus(HOUR));
      told(1, RIGHT);
      assertThat(events)
          .filteredOn(Event.OwnClockWrong.class::isInstance)
          .containsExactly(new Event.OwnClockWrong(error));
      ours = RIGHT;
      told(1, RIGHT);
      told(2, RIGHT);
      events.clear();
    }
  }

  @Test
  void ofTwoNodesNobodyCanSayWhoseClockIsWrong() {
    told(1, RIGHT.plus(HOUR));
    assertThat(events).singleElement().isInstanceOf(Event.ClockDrift.class);
  }
}
