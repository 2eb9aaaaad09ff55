package dev.verdigris.templates;

import java.time.Duration;
import java.util.random.RandomGenerator;

/// Decides when a template is rendered: when changes have settled, and after a failure again and
/// again, ever more rarely. Does nothing itself; times are those of one monotonic clock, in
/// nanoseconds.
final class RenderDebouncer {
  static final Duration RETRY_FIRST = Duration.ofSeconds(1);
  static final Duration RETRY_LONGEST = Duration.ofMinutes(1);

  private static final long NEVER = Long.MAX_VALUE;

  private final Delays delays;
  private final RandomGenerator random;
  private long firstChange = NEVER;
  private long lastChange = NEVER;
  private long again = NEVER;
  private long retryNanos = RETRY_FIRST.toNanos();

  RenderDebouncer(Delays delays, RandomGenerator random) {
    this.delays = delays;
    this.random = random;
  }

  /// Something that the file shows has changed.
  void changed(long now) {
    firstChange = firstChange == NEVER ? now : firstChange;
    lastChange = now;
  }

  /// How long there is to wait; 0 or less if it is time.
  long waitNanos(long now) {
    long settled =
        lastChange == NEVER
            ? NEVER
            : Math.min(
                lastChange - now + delays.least().toNanos(),
                firstChange - now + delays.greatest().toNanos());
    return Math.min(settled, again == NEVER ? NEVER : again - now);
  }

  /// The template is being rendered: what changes from now on is new.
  void began() {
    firstChange = NEVER;
    lastChange = NEVER;
    again = NEVER;
  }

  void succeeded() {
    retryNanos = RETRY_FIRST.toNanos();
  }

  /// @return when the next try is, if nothing changes before
  Duration failed(long now) {
    // By chance, so that all who wait for one node do not come at once.
    long pause = retryNanos / 2 + random.nextLong(retryNanos / 2);
    retryNanos = Math.min(2 * retryNanos, RETRY_LONGEST.toNanos());
    again = now + pause;
    return Duration.ofNanos(pause);
  }

  /// Renders again after a while at the latest, as nobody tells of changes.
  void repeat(long now, Duration pause) {
    again = Math.min(again, now + pause.toNanos());
  }
}
