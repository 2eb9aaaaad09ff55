package dev.verdigris.agent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Measures how much some counters have risen recently, which tells a current problem from a past one.
/// Thread-safe.
final class RecentCounters {
  static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(30);

  /// The samples span up to five minutes.
  static final int SAMPLES_MAX = 10;

  /// Oldest first. All counters start at zero.
  private final Deque<Map<String, Long>> samples = new ArrayDeque<>(List.of(Map.of()));

  /// Call this once per [#SAMPLE_INTERVAL].
  synchronized void addSample(Map<String, Long> totals) {
    samples.addLast(totals);
    if (samples.size() > SAMPLES_MAX) {
      samples.removeFirst();
    }
  }

  /// Returns the rise of each counter since the oldest sample.
  synchronized Map<String, Long> increases(Map<String, Long> totals) {
    var increases = new TreeMap<>(totals);
    increases.replaceAll((name, total) -> total - samples.getFirst().getOrDefault(name, 0L));
    return increases;
  }
}
