package dev.verdigris.node.loop;

import dev.verdigris.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when commits wait for each other before peers are told. To be woken for each, and to
/// tell of each alone, costs all nodes more than the write; but while processors have time for it,
/// nobody shall wait. Owned by the loop.
///
/// Commits gather while they come fast and the loop's thread mostly comes late, or while they come
/// as a flood and it does now and then: the longer, the more of them come.
final class CommitBatchPolicy {
  /// From one look for commits to the next while they come fast.
  static final Duration SHORT = Duration.ofMillis(5);

  /// The same in a flood, at most.
  static final Duration LONG = Duration.ofMillis(10);

  /// A thread that comes so late when it is woken has much to do, or its processor has.
  static final Duration LATE = Duration.ofNanos(500_000);

  /// For how long that is believed, and commits are counted.
  static final Duration PERIOD = Duration.ofMillis(100);

  /// So many within a period are a flood.
  static final int FLOOD_COMMITS = 100;

  /// From so many on they gather for [#LONG], and below it for their share of that.
  static final int FULL_FLOOD_COMMITS = 400;

  /// For how long a late thread is believed in a full flood. It is not called while commits
  /// gather, and to find out anew costs all nodes twice the processor time while it lasts.
  static final Duration FULL_FLOOD_PERIOD = Duration.ofSeconds(2);

  /// A bit for each of the last times that the thread was woken: whether it came late.
  private int lates;

  /// When it last did; null if never.
  private @Nullable Moment lateAt;

  private Moment fastUntil;
  private Moment countsUntil;
  private int counted;

  /// In the period that has ended where this one began.
  private int countedBefore;

  private Moment gathersUntil;

  CommitBatchPolicy(Moment now) {
    fastUntil = now;
    countsUntil = now;
    gathersUntil = now;
  }

  /// The thread is there that was called.
  void woken(Moment called, Moment now) {
    lates <<= 1;
    if (now.since(called).compareTo(LATE) >= 0) {
      lates |= 1;
      lateAt = now;
    }
  }

  /// So many commits were taken together.
  void taken(int commits, Moment now) {
    if (!countsUntil.isAfter(now)) {
      countedBefore = countsUntil.plus(PERIOD).isAfter(now) ? counted : 0;
      countsUntil = now.plus(PERIOD);
      counted = 0;
    }
    counted += commits;
    gathersUntil = now.plus(pause(now));
    fastUntil = now.plus(LONG);
  }

  private Duration pause(Moment now) {
    int commits = Math.max(counted, countedBefore);
    if (commits >= FULL_FLOOD_COMMITS && wasLateWithin(FULL_FLOOD_PERIOD, now)) {
      return LONG;
    }
    if (!wasLateWithin(PERIOD, now)) {
      return Duration.ZERO;
    }
    boolean isMostlyLate = Integer.bitCount(lates) > Integer.SIZE / 2;
    if (commits >= FLOOD_COMMITS) {
      return isMostlyLate ? LONG : Duration.ofNanos(LONG.toNanos() * commits / FULL_FLOOD_COMMITS);
    }
    return isMostlyLate && fastUntil.isAfter(now) ? SHORT : Duration.ZERO;
  }

  private boolean wasLateWithin(Duration period, Moment now) {
    return lateAt != null && lateAt.plus(period).isAfter(now);
  }

  /// When to look for commits; null if each is to wake the loop.
  @Nullable Moment nextLook(Moment now) {
    return gathersUntil.isAfter(now) ? gathersUntil : null;
  }
}
