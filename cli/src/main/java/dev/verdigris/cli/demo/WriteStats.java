package dev.verdigris.cli.demo;

import java.time.Duration;

/// Statistics for one phase of the workload.
///
/// @param rows the number of rows inserted, updated or deleted
record WriteStats(long transactions, long rows, Duration elapsed) {
  double transactionsPerSecond() {
    return transactions / Math.max(1e-9, elapsed.toNanos() / 1e9);
  }

  /// Adds the counts of `other` and keeps the duration of this phase.
  WriteStats plus(WriteStats other) {
    return new WriteStats(transactions + other.transactions, rows + other.rows, elapsed);
  }

  WriteStats withElapsed(Duration total) {
    return new WriteStats(transactions, rows, total);
  }
}
