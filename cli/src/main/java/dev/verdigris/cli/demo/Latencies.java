package dev.verdigris.cli.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measured times from a commit until it is visible on another node.
///
/// @param sorted the samples in ascending order
/// @param resolution the average polling interval
record Latencies(List<Duration> sorted, Duration resolution) {
  Latencies {
    sorted = sorted.stream().sorted().toList();
  }

  /// @param fraction the quantile, from 0 to 1
  Duration quantile(double fraction) {
    if (sorted.isEmpty()) {
      return Duration.ZERO;
    }
    int rank = (int) Math.ceil(fraction * sorted.size());
    return sorted.get(Math.max(0, rank - 1));
  }

  Duration max() {
    return quantile(1);
  }

  int count() {
    return sorted.size();
  }

  /// Collects samples. This class is not thread-safe.
  static final class Recorder {
    private final List<Duration> samples = new ArrayList<>();
    private Duration pollingTime = Duration.ZERO;
    private long polls;

    void add(Duration latency) {
      samples.add(latency.isNegative() ? Duration.ZERO : latency);
    }

    void addPolls(long count, Duration elapsed) {
      polls += count;
      pollingTime = pollingTime.plus(elapsed);
    }

    Latencies build() {
      return new Latencies(samples, polls == 0 ? Duration.ZERO : pollingTime.dividedBy(polls));
    }
  }
}
