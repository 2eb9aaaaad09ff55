package dev.verdigris.bench.crowd;

import java.time.Duration;
import java.util.LongSummaryStatistics;

/// The agent's cost and verdicts in one phase.
///
/// @param connections samples of its incoming plus outgoing connections
/// @param residentBytes samples of its resident memory
/// @param crowdCpuSeconds the CPU time of the benchmark's process
record PhaseResult(
    Phase phase,
    Duration elapsed,
    double cpuSeconds,
    LongSummaryStatistics connections,
    LongSummaryStatistics residentBytes,
    Verdicts onAgent,
    Verdicts byAgent,
    Lag lag,
    double crowdCpuSeconds) {
  boolean isValid() {
    return lag.isTolerableIn(elapsed);
  }

  /// Returns the CPU time as a percentage of one core.
  double cpuPercent() {
    return percentOf(cpuSeconds);
  }

  double crowdCpuPercent() {
    return percentOf(crowdCpuSeconds);
  }

  private double percentOf(double seconds) {
    return 100 * seconds / (elapsed.toNanos() / 1e9);
  }
}
