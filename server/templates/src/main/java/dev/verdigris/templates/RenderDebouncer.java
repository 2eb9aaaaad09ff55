package dev.verdigris.templates;

import java.time.Duration;
import java.util.random.RandomGenerator;

/// Decides when to render a template: after changes have settled, and with exponential backoff
/// after a failure. It only computes times, which are nanoseconds on one monotonic clock.
final class RenderDebouncer {
  static final Duration RETRY_FIRST = Duration.ofSeconds(1);
  static final Duration RETRY_LONGEST = Duration.ofMinutes(1);

  private static final long NEVER = Long.MAX_VALUE;

  private final Delays delays;
  private final RandomGenerator random;
  private long firstChange = NEVER;
  private long lastChange = NEVER;
  private long nextRenderAt = NEVER;
  private long retryNanos = RETRY_FIRST.toNanos();

  RenderDebouncer(Delays delays, RandomGenerator random) {
    this.delays = delays;
    this.random = random;
  }

  /// Records a change to the template or its data.
  void recordChange(long now) {
    firstChange = firstChange == NEVER ? now : firstChange;
    lastChange = now;
  }

  /// Returns whether a change waits to be rendered.
  boolean hasChange() {
    return lastChange != NEVER;
  }

  /// Returns the time until the next rendering; 0 or less if it is due.
  long waitNanos(long now) {
    long settled =
        lastChange == NEVER
            ? NEVER
            : Math.min(
                lastChange - now + delays.min().toNanos(),
                firstChange - now + delays.max().toNanos());
    return Math.min(settled, nextRenderAt == NEVER ? NEVER : nextRenderAt - now);
  }

  /// Records the start of a rendering. Later changes require another rendering.
  void recordStart() {
    firstChange = NEVER;
    lastChange = NEVER;
    nextRenderAt = NEVER;
  }

  void resetBackoff() {
    retryNanos = RETRY_FIRST.toNanos();
  }

  /// @param longest the limit of the backoff
  /// @return the delay before the retry, unless something changes first
  Duration recordFailure(long now, Duration longest) {
    long backoff = Math.min(retryNanos, longest.toNanos());
    // The jitter keeps templates that wait for the same node from retrying simultaneously.
    long pause = backoff / 2 + random.nextLong(backoff / 2);
    retryNanos = 2 * backoff;
    nextRenderAt = now + pause;
    return Duration.ofNanos(pause);
  }

  /// Schedules a rendering after at most `pause`, even if no change is reported.
  void scheduleWithin(long now, Duration pause) {
    nextRenderAt = Math.min(nextRenderAt, now + pause.toNanos());
  }
}
