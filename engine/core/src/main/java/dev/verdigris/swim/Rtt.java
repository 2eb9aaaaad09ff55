package dev.verdigris.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The recent round-trip times to one member, and the ring (distance class) derived from them.
///
/// It uses the minimum of the recent samples, because occasional delays do not reflect distance.
final class Rtt {
  static final int SAMPLES_MAX = 20;

  /// The lower bound of each ring, in milliseconds. The last ring has no upper bound.
  private static final int[] RING_STARTS_MILLIS = {0, 6, 15, 50, 100, 200};

  /// How far a ring boundary must be crossed before the member changes ring.
  private static final int HYSTERESIS_MILLIS = 2;

  /// The published distance changes only when it is off by more than 1/n of its value, because
  /// every change rebuilds the peer lists.
  private static final int DISTANCE_STEP_DIVISOR = 4;

  private static final long[] NO_SAMPLES = {};

  /// Grows on demand to [#SAMPLES_MAX], because most members of a large cluster are rarely pinged.
  private long[] samplesNanos = NO_SAMPLES;

  private @Nullable Duration distance;
  private int count;
  private int newest = -1;
  private int ring;

  /// @return whether [#min] has changed
  boolean add(Duration sample) {
    newest = (newest + 1) % SAMPLES_MAX;
    if (newest == samplesNanos.length) {
      samplesNanos = Arrays.copyOf(samplesNanos, Math.clamp(2L * newest, 1, SAMPLES_MAX));
    }
    samplesNanos[newest] = Math.max(0, sample.toNanos());
    count = Math.min(count + 1, SAMPLES_MAX);
    long millis = minNanos() / 1_000_000;
    ring = count == 1 ? ringOf(millis) : nextRing(ring, millis);
    return updateDistance();
  }

  private boolean updateDistance() {
    long now = minNanos();
    long published = distance == null ? 0 : distance.toNanos();
    if (distance != null && Math.abs(now - published) <= published / DISTANCE_STEP_DIVISOR) {
      return false;
    }
    distance = Duration.ofNanos(now);
    return true;
  }

  /// Returns approximately the minimum of the recent samples, or null if there are none.
  @Nullable Duration min() {
    return distance;
  }

  @Nullable Integer ring() {
    return count == 0 ? null : ring;
  }

  List<Duration> newestFirst() {
    var samples = new ArrayList<Duration>(count);
    for (int i = 0; i < count; i++) {
      int at = Math.floorMod(newest - i, SAMPLES_MAX);
      samples.add(Duration.ofNanos(samplesNanos[at]));
    }
    return samples;
  }

  private long minNanos() {
    long min = Long.MAX_VALUE;
    for (int i = 0; i < count; i++) {
      min = Math.min(min, samplesNanos[i]);
    }
    return min;
  }

  static int ringOf(long millis) {
    int ring = RING_STARTS_MILLIS.length - 1;
    while (millis < RING_STARTS_MILLIS[ring]) {
      ring--;
    }
    return ring;
  }

  /// Returns the new ring, which is at most one step away from `current`.
  static int nextRing(int current, long millis) {
    if (current + 1 < RING_STARTS_MILLIS.length
        && millis >= RING_STARTS_MILLIS[current + 1] + HYSTERESIS_MILLIS) {
      return current + 1;
    }
    if (millis + HYSTERESIS_MILLIS <= RING_STARTS_MILLIS[current]) {
      return current - 1;
    }
    return current;
  }
}
