package dev.verdigris.agent;

import dev.verdigris.admin.StatsReply.Recent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Measures how much some counters have risen recently, which tells a current problem from a past one.
/// Thread-safe.
final class RecentCounters {
  static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(30);

  /// The samples span up to five minutes.
  static final int SAMPLES_MAX = 10;

  /// Oldest first. All counters start at zero.
  private final Deque<Recent> samples = new ArrayDeque<>(List.of(Recent.ZERO));

  /// Call this once per [#SAMPLE_INTERVAL].
  synchronized void addSample(Recent totals) {
    samples.addLast(totals);
    if (samples.size() > SAMPLES_MAX) {
      samples.removeFirst();
    }
  }

  /// Returns the rise of each counter since the oldest sample.
  synchronized Recent increases(Recent totals) {
    return totals.minus(samples.getFirst());
  }
}
