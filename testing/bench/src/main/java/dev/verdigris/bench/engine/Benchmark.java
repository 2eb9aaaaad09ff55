package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;
import org.jspecify.annotations.Nullable;

/// A workload that runs on a plain database and on a replica, and produces one row of the report.
interface Benchmark {
  /// Returns the unique name that `--work` accepts.
  String name();

  /// Returns a one-line description.
  String description();

  Table table();

  Goal goal();

  default Quantity quantity() {
    return Quantity.CPU_NANOS;
  }

  /// Returns the plural noun for what [#operations] counts.
  default String unit() {
    return "rows";
  }

  /// Returns the number of operations in one trial.
  long operations(Scale scale);

  /// Prepares the plain SQLite variant, or returns null if there is none.
  @Nullable Trial plain(DatabaseFactory databases);

  /// Prepares the replicated variant.
  Trial replicated(DatabaseFactory databases);
}
