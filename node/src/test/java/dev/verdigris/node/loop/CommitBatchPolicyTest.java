package dev.verdigris.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.time.Moment;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitBatchPolicyTest {
  private static final Duration FAST = Duration.ofMillis(2);
  private static final Duration FLOOD =
      CommitBatchPolicy.WINDOW.dividedBy(CommitBatchPolicy.FULL_FLOOD_COMMITS);
  private static final Duration SMALL_FLOOD =
      CommitBatchPolicy.WINDOW.dividedBy(CommitBatchPolicy.FLOOD_COMMITS);
  private static final int NEVER = Integer.MAX_VALUE;

  private Moment now = Moment.START;
  private final CommitBatchPolicy policy = new CommitBatchPolicy(now);

  @Test
  void floodIsNotDelayedWhileWakeUpsAreOnTime() {
    assertThat(delayAfter(FLOOD, NEVER)).isZero();
  }

  @Test
  void occasionalLateWakeUpsDelayOnlyAFlood() {
    assertThat(delayAfter(FAST, 10)).isZero();
    assertThat(delayAfter(FLOOD, 10)).isEqualTo(CommitBatchPolicy.LONG_DELAY);
    assertThat(delayAfter(FAST, 10)).isZero();
  }

  @Test
  void constantlyLateWakeUpsDelayOnlyFrequentCommits() {
    assertThat(delayAfter(FAST, 1)).isEqualTo(CommitBatchPolicy.SHORT_DELAY);
    assertThat(delayAfter(CommitBatchPolicy.LONG_DELAY, 1)).isZero();
  }

  @Test
  void smallFloodHasShorterDelayUnlessMostWakeUpsAreLate() {
    assertThat(delayAfter(SMALL_FLOOD, 10)).isEqualTo(CommitBatchPolicy.LONG_DELAY.dividedBy(4));
    assertThat(delayAfter(SMALL_FLOOD, 1)).isEqualTo(CommitBatchPolicy.LONG_DELAY);
  }

  @Test
  void delayGrowsBeyondAFullFloodUpToItsLimit() {
    assertThat(delayAfter(Duration.ofNanos(200_000), 10)).isEqualTo(Duration.ofNanos(15_625_000));
    delayAfter(FLOOD.dividedBy(2), 10); // A window at this rate takes more than one call.
    delayAfter(FLOOD.dividedBy(2), 10);
    assertThat(delayAfter(FLOOD.dividedBy(2), 10)).isEqualTo(CommitBatchPolicy.DELAY_MAX);
  }

  @Test
  void floodIsNoLongerDelayedOnceWakeUpsAreOnTime() {
    assertThat(delayAfter(FLOOD, 10)).isEqualTo(CommitBatchPolicy.LONG_DELAY);
    assertThat(delayAfter(FLOOD, NEVER)).isZero();
  }

  @Test
  void batchingStopsAfterFloodEnds() {
    assertThat(delayAfter(FLOOD, 10)).isEqualTo(CommitBatchPolicy.LONG_DELAY);
    Moment requestedAt = now;
    now = now.plus(CommitBatchPolicy.WINDOW.multipliedBy(2));
    policy.recordWakeUp(requestedAt, now);
    policy.recordCommits(1, now);
    assertThat(policy.nextPoll(now)).isNull();
  }

  @Test
  void nodeWithoutPeersBatchesCommitsWhileTheyArriveInQuickSuccession() {
    assertThat(delayWithoutPeersAfter(CommitBatchPolicy.WINDOW)).isZero();
    assertThat(delayWithoutPeersAfter(FAST)).isEqualTo(CommitBatchPolicy.LONG_DELAY);
    assertThat(delayWithoutPeersAfter(CommitBatchPolicy.LONG_DELAY))
        .isEqualTo(CommitBatchPolicy.LONG_DELAY);
    assertThat(delayWithoutPeersAfter(CommitBatchPolicy.WINDOW)).isZero();
  }

  private Duration delayWithoutPeersAfter(Duration interval) {
    now = now.plus(interval);
    policy.recordCommitsWithoutPeers(now);
    return delay();
  }

  /// Returns the batching delay after 500 commits at the given interval, with one in `lateOneIn`
  /// wake-ups late.
  private Duration delayAfter(Duration interval, int lateOneIn) {
    for (int commit = 1; commit <= 500; commit++) {
      now = now.plus(interval);
      policy.recordWakeUp(
          commit % lateOneIn == 0 ? now.plus(CommitBatchPolicy.LATE_THRESHOLD.negated()) : now,
          now);
      policy.recordCommits(1, now);
    }
    return delay();
  }

  private Duration delay() {
    Moment pollAt = policy.nextPoll(now);
    return pollAt == null ? Duration.ZERO : pollAt.since(now);
  }
}
