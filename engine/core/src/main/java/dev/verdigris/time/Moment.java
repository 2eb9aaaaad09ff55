package dev.verdigris.time;

import java.time.Duration;

/// A reading of a monotonic clock. It is comparable only with other readings from the same process.
///
/// @param nanos nanoseconds since an arbitrary origin
public record Moment(long nanos) implements Comparable<Moment> {
  public static final Moment START = new Moment(0);

  public Moment plus(Duration duration) {
    return new Moment(nanos + duration.toNanos());
  }

  /// Returns the time elapsed since `earlier`; negative if `earlier` is in fact later.
  public Duration since(Moment earlier) {
    return Duration.ofNanos(nanos - earlier.nanos);
  }

  public boolean isAfter(Moment other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(Moment other) {
    // Subtraction gives the right order even if the clock overflows Long.MAX_VALUE.
    return Long.signum(nanos - other.nanos);
  }
}
