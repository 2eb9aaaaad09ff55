package dev.verdigris.cli.demo;

import java.time.Duration;

/// Statistics for one phase of the workload.
///
/// @param rows the number of rows inserted, updated or deleted
record Work(long transactions, long rows, Duration took) {
  double transactionsPerSecond() {
    return transactions / Math.max(1e-9, took.toNanos() / 1e9);
  }

  /// Adds the counts of `other` and keeps the duration of this phase.
  Work plus(Work other) {
    return new Work(transactions + other.transactions, rows + other.rows, took);
  }

  Work in(Duration all) {
    return new Work(transactions, rows, all);
  }
}
