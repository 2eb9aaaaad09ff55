package dev.verdigris.importer;

/// Receives progress reports from an import.
@FunctionalInterface
public interface ImportProgress {
  ImportProgress NONE = (stage, done) -> {};

  /// The number of rows or versions between two reports.
  long STEP = 50_000;

  /// Reports progress.
  ///
  /// @param stage the name of the current stage
  /// @param done the number of rows or versions processed so far in that stage
  void report(String stage, long done);
}
