package dev.verdigris.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.time.Moment;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitBatchPolicyTest {
  private static final Duration FAST = Duration.ofMillis(2);
  private static final Duration FLOOD =
      CommitBatchPolicy.PERIOD.dividedBy(CommitBatchPolicy.FULL_FLOOD_COMMITS);
  private static final Duration SMALL_FLOOD =
      CommitBatchPolicy.PERIOD.dividedBy(CommitBatchPolicy.FLOOD_COMMITS);
  private static final int NEVER = Integer.MAX_VALUE;

  private Moment now = Moment.START;
  private final CommitBatchPolicy gathering = new CommitBatchPolicy(now);

  @Test
  void whileTheThreadComesInTimeNotEvenAFloodWaits() {
    assertThat(pauseAfter(FLOOD, NEVER)).isZero();
  }

  @Test
  void aThreadThatIsLateNowAndThenHasOnlyAFloodWait() {
    assertThat(pauseAfter(FAST, 10)).isZero();
    assertThat(pauseAfter(FLOOD, 10)).isEqualTo(CommitBatchPolicy.LONG);
    assertThat(pauseAfter(FAST, 10)).isZero();
  }

  @Test
  void aThreadThatIsAlwaysLateHasCommitsWaitIfOthersAreToCome() {
    assertThat(pauseAfter(FAST, 1)).isEqualTo(CommitBatchPolicy.SHORT);
    assertThat(pauseAfter(CommitBatchPolicy.LONG, 1)).isZero();
  }

  @Test
  void aSmallFloodWaitsLessUnlessTheThreadIsMostlyLate() {
    assertThat(pauseAfter(SMALL_FLOOD, 10)).isEqualTo(CommitBatchPolicy.LONG.dividedBy(4));
    assertThat(pauseAfter(SMALL_FLOOD, 1)).isEqualTo(CommitBatchPolicy.LONG);
  }

  @Test
  void aFullFloodGoesOnGatheringForAWhileAfterTheThreadWasLate() {
    assertThat(pauseAfter(FLOOD, 10)).isEqualTo(CommitBatchPolicy.LONG);
    Moment end = now.plus(CommitBatchPolicy.FULL_FLOOD_PERIOD);

    assertThat(pauseAfter(FLOOD, NEVER)).isEqualTo(CommitBatchPolicy.LONG);
    while (end.isAfter(now)) {
      pauseAfter(FLOOD, NEVER);
    }
    assertThat(pauseAfter(FLOOD, NEVER)).isZero();
  }

  @Test
  void aFloodThatIsOverHasNobodyWait() {
    assertThat(pauseAfter(FLOOD, 10)).isEqualTo(CommitBatchPolicy.LONG);
    Moment called = now;
    now = now.plus(CommitBatchPolicy.PERIOD.multipliedBy(2));
    gathering.woken(called, now);
    gathering.taken(1, now);
    assertThat(gathering.nextLook(now)).isNull();
  }

  /// Returns the batching delay after 500 commits at the given interval, with one in `lateOneIn`
  /// wake-ups late.
  private Duration pauseAfter(Duration apart, int lateOneIn) {
    for (int commit = 1; commit <= 500; commit++) {
      now = now.plus(apart);
      gathering.woken(
          commit % lateOneIn == 0 ? now.plus(CommitBatchPolicy.LATE.negated()) : now, now);
      gathering.taken(1, now);
    }
    Moment look = gathering.nextLook(now);
    return look == null ? Duration.ZERO : look.since(now);
  }
}
