package dev.verdigris.node.loop;

import dev.verdigris.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when to batch commits before broadcasting them. A wake-up and a broadcast per commit
/// cost every node more than the write itself, but commits are not delayed while CPU is available.
/// Confined to the event loop.
///
/// Commits are batched if they arrive in quick succession and most wake-ups of the event loop are
/// late, or if they arrive at a high rate (a flood) and any recent wake-up was late. The delay
/// grows with the commit rate.
final class CommitBatchPolicy {
  /// The batching delay while commits arrive in quick succession.
  static final Duration SHORT_DELAY = Duration.ofMillis(5);

  /// The batching delay during a flood.
  static final Duration LONG_DELAY = Duration.ofMillis(10);

  /// The maximum batching delay. Beyond a full flood, the delay grows with the square of the rate,
  /// because the node is then near its capacity.
  static final Duration DELAY_MAX = Duration.ofMillis(30);

  /// A wake-up that takes at least this long indicates that the thread or its CPU is busy.
  static final Duration LATE_THRESHOLD = Duration.ofNanos(500_000);

  /// The window in which commits are counted and a late wake-up remains relevant.
  static final Duration WINDOW = Duration.ofMillis(100);

  /// The number of commits per window that counts as a flood.
  static final int FLOOD_COMMITS = 100;

  /// At this many commits per window the delay is [#LONG_DELAY]. Below it, the delay is
  /// proportionally shorter.
  static final int FULL_FLOOD_COMMITS = 400;

  /// One bit for each recent wake-up, set if it was late.
  private int lateWakeUps;

  /// The time of the last late wake-up, or null if there was none.
  private @Nullable Moment lateAt;

  private Moment fastUntil;
  private Moment windowEnd;
  private int windowCommits;

  /// The number of commits in the immediately preceding window.
  private int previousWindowCommits;

  private Moment batchUntil;

  CommitBatchPolicy(Moment now) {
    fastUntil = now;
    windowEnd = now;
    batchUntil = now;
  }

  /// Records the latency of one wake-up of the event loop.
  void recordWakeUp(Moment requestedAt, Moment now) {
    lateWakeUps <<= 1;
    if (now.since(requestedAt).compareTo(LATE_THRESHOLD) >= 0) {
      lateWakeUps |= 1;
      lateAt = now;
    }
  }

  /// Records that the event loop dequeued a batch of commits.
  void recordCommits(int commits, Moment now) {
    if (!windowEnd.isAfter(now)) {
      previousWindowCommits = windowEnd.plus(WINDOW).isAfter(now) ? windowCommits : 0;
      windowEnd = now.plus(WINDOW);
      windowCommits = 0;
    }
    windowCommits += commits;
    batchUntil = now.plus(batchDelay(now));
    fastUntil = now.plus(LONG_DELAY);
  }

  /// Like [#recordCommits], on a node that has not had a peer. No broadcast is delayed there, so commits in
  /// quick succession are always batched.
  void recordCommitsWithoutPeers(Moment now) {
    batchUntil = batchUntil.plus(SHORT_DELAY).isAfter(now) ? now.plus(LONG_DELAY) : now;
  }

  private Duration batchDelay(Moment now) {
    if (lateAt == null || !lateAt.plus(WINDOW).isAfter(now)) {
      return Duration.ZERO;
    }
    int commits = Math.max(windowCommits, previousWindowCommits);
    boolean isMostlyLate = Integer.bitCount(lateWakeUps) > Integer.SIZE / 2;
    if (commits >= FULL_FLOOD_COMMITS) {
      double excess = (double) commits / FULL_FLOOD_COMMITS;
      return Duration.ofNanos(
          (long) Math.min((double) DELAY_MAX.toNanos(), LONG_DELAY.toNanos() * excess * excess));
    }
    if (commits >= FLOOD_COMMITS) {
      return isMostlyLate
          ? LONG_DELAY
          : Duration.ofNanos(LONG_DELAY.toNanos() * commits / FULL_FLOOD_COMMITS);
    }
    return isMostlyLate && fastUntil.isAfter(now) ? SHORT_DELAY : Duration.ZERO;
  }

  /// Returns when to poll for commits next, or null if every commit should wake the event loop.
  @Nullable Moment nextPoll(Moment now) {
    return batchUntil.isAfter(now) ? batchUntil : null;
  }
}
