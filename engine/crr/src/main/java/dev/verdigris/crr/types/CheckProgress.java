package dev.verdigris.crr.types;

/// Receives progress reports from a database check.
@FunctionalInterface
public interface CheckProgress {
  CheckProgress NONE = (stage, done) -> {};

  /// The number of rows between two reports.
  long STEP_ROWS = 50_000;

  /// Reports progress.
  ///
  /// @param stage the name of the stage being checked
  /// @param done the number of rows checked so far in that stage
  void report(String stage, long done);
}
