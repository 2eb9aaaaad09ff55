package dev.verdigris.bench.harness;

/// The results of a benchmark.
public interface Report {
  /// Returns the results for a terminal.
  String table();

  /// Returns a JSON object with the [ReportHeader], the settings and the results.
  String json();

  /// Returns whether every measurement was taken, whether or not it met its target.
  default boolean isComplete() {
    return true;
  }
}
