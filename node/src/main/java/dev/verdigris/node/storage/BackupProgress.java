package dev.verdigris.node.storage;

/// Receives frequent progress updates during a backup or restore.
@FunctionalInterface
public interface BackupProgress {
  BackupProgress NONE = (stage, done) -> {};

  /// @param stage a description of the current stage
  /// @param done a count in the unit that `stage` specifies, or 0 if it specifies none
  void report(String stage, long done);
}
