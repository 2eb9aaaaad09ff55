package dev.verdigris.store.database;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.store.connection.DatabaseFiles;
import java.nio.file.Path;
import java.util.List;

/// Checks the integrity of a database file, whether or not a node is running on it. The check uses
/// one read transaction, so it blocks only the truncation of the write-ahead log.
public final class DatabaseCheck {
  private DatabaseCheck() {}

  /// Runs the check. Call this on a platform thread.
  ///
  /// @throws IllegalStateException if the file is not a Verdigris database
  /// @throws dev.verdigris.sqlite.SqliteException if the file cannot be read
  public static CheckReport run(Path file, CheckProgress progress) {
    return DatabaseFiles.read(file, connection -> Checker.check(connection, progress));
  }

  /// Returns the tables whose cluster definition the node could not apply. They are not part of
  /// [#run], because the file is intact, and a backup of it is complete.
  public static List<Finding> findSchemaMismatches(Path file) {
    return DatabaseFiles.read(
        file,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            return SchemaView.readFailures(sql).entrySet().stream()
                .map(table ->
                    new Finding(
                        Finding.Part.SCHEMA,
                        table.getKey(),
                        null,
                        null,
                        null,
                        "the data is intact, but the cluster's definition cannot be applied: "
                            + table.getValue()))
                .toList();
          }
        });
  }
}
