package dev.verdigris.console;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/// Counts delays in logarithmic buckets, and is never reset. Each page subtracts consecutive
/// readings, so the node keeps no state per viewer. Thread-safe.
final class DelayHistogram {
  private static final int BUCKETS_PER_DOUBLING = 8;

  /// Spans 1 microsecond to 12 days. Other delays count in the nearest bucket.
  private static final int BUCKETS = 40 * BUCKETS_PER_DOUBLING;

  private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);

  void add(Duration delay) {
    double micros = Math.max(1, delay.toSeconds() * 1e6 + delay.toNanosPart() / 1e3);
    double bucket = Math.log(micros) / Math.log(2) * BUCKETS_PER_DOUBLING;
    counts.incrementAndGet((int) Math.min(bucket, BUCKETS - 1));
  }

  /// Returns the buckets that are not empty, in ascending order, each as its upper bound in
  /// milliseconds and its count.
  List<List<Number>> buckets() {
    var buckets = new ArrayList<List<Number>>();
    for (int i = 0; i < BUCKETS; i++) {
      long count = counts.get(i);
      if (count > 0) {
        buckets.add(List.of(Math.pow(2, (i + 1.0) / BUCKETS_PER_DOUBLING) / 1e3, count));
      }
    }
    return buckets;
  }
}
