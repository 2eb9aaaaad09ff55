package dev.verdigris.backup;

import dev.verdigris.crr.types.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// A location that stores snapshots by name.
public interface BackupTarget {
  /// Returns the names of the files that start with `prefix` and pass `filter`. Unlike the other
  /// methods, it is thread-safe.
  List<String> names(String prefix, Predicate<String> filter) throws IOException;

  /// Creates, verifies and stores a snapshot of a node's database. The snapshot appears atomically.
  ///
  /// @param stop see [Backup#run]
  /// @return see [Backup#run]
  /// @throws dev.verdigris.node.storage.BackupRejectedException if the backup is not possible
  List<Finding> add(Path database, String name, BooleanSupplier stop) throws IOException;

  /// Returns whether old snapshots must be deleted before another is added.
  default boolean needsSpace(Path database) throws IOException {
    return false;
  }

  void remove(String name) throws IOException;
}
