package dev.verdigris.discovery.bridge;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The rounds that this gateway has started.
///
/// A gateway starts a *round* by raising the number in its row, and its siblings answer by raising
/// theirs. An answer that arrives through both clusters shows that this gateway's nodes have what the
/// sibling's had at that time. Confined to the gateway's thread, except for [#confirmSince].
final class Rounds {
  /// A sibling that is down in the global cluster counts as dead if it does not answer in this time.
  private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final AtomicBoolean isRequested = new AtomicBoolean();

  /// When the latest round started.
  private volatile long startedNanos;

  /// When the last complete round started.
  private volatile long confirmedNanos;

  private long latest;
  private long overdue;

  Rounds(long nowNanos) {
    startedNanos = nowNanos;
    confirmedNanos = nowNanos;
  }

  /// Returns whether a round that began after `nanos` is complete, or else requests one.
  boolean confirmSince(long nanos, long nowNanos) {
    if (startedNanos - nanos < 0 && nowNanos - nanos > 0) {
      isRequested.set(true);
    }
    return confirmedNanos - nanos >= 0;
  }

  /// Returns whether a bridge has requested a round since the last call.
  boolean takeRequest() {
    return isRequested.getAndSet(false);
  }

  void start(long round, long nowNanos) {
    latest = round;
    startedNanos = nowNanos;
  }

  long latest() {
    return latest;
  }

  /// Records that all active siblings have answered the latest round.
  void complete() {
    confirmedNanos = startedNanos;
  }

  /// Returns the last round that every running sibling should have answered by now.
  long updateOverdue(long nowNanos) {
    if (nowNanos - startedNanos > ANSWER_NANOS) {
      overdue = latest;
    }
    return overdue;
  }
}
