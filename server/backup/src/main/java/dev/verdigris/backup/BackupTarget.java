package dev.verdigris.backup;

import dev.verdigris.crr.check.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Where snapshots are kept, each under a name.
public interface BackupTarget {
  /// The names of all that is there, whoever put it there.
  List<String> names() throws IOException;

  /// Makes and verifies a snapshot of a node's database. It is there as a whole or not at all.
  ///
  /// @param stop as for [Backup#run]
  /// @return as [Backup#run]
  /// @throws BackupRefused if it is not possible
  List<Finding> add(Path database, String name, BooleanSupplier stop) throws IOException;

  void remove(String name) throws IOException;
}
