package dev.verdigris.node.storage;

/// Is told how far a backup or its way back has come, often.
@FunctionalInterface
public interface BackupProgress {
  BackupProgress NONE = (stage, done) -> {};

  /// @param stage what is done, in words
  /// @param done how much of it has been, in what `stage` says; 0 if it says nothing
  void at(String stage, long done);
}
