package dev.verdigris.store.database;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.VersionVectorTables;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.RowBlame;
import dev.verdigris.store.connection.DatabaseFiles;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Reads and changes the [ProtectedRecords] of a backup or a stopped node's database. Call these
/// methods on a platform thread.
public final class ProtectedRecordsFile {
  private ProtectedRecordsFile() {}

  private record Write(ActorId actor, DbVersion version) {}

  /// Returns the records of a space, by name.
  public static SortedMap<String, String> read(Path file, String space) {
    return DatabaseFiles.peek(file, connection -> ProtectedRecords.read(connection, space));
  }

  /// Returns those of a backup's records that `database` has received, and has changed or deleted
  /// since. A record that it merely lacks is not among them.
  public static Set<String> superseded(
      Path backup, Path database, String space, Collection<String> names) {
    Map<String, Write> before = peek(backup, sql -> lastWrites(sql, space, names));
    return peek(
        database,
        sql -> {
          var tables = new Tables(sql);
          tables.refresh();
          if (!ProtectedTable.isPresent(tables)) {
            return Set.of();
          }
          Map<String, Write> now = lastWrites(sql, space, names);
          Map<ActorId, ActorVersions> applied = new VersionVectorTables(sql, new Sites(sql)).load();
          return before.entrySet().stream()
              .filter(each -> !each.getValue().equals(now.get(each.getKey())))
              .filter(each ->
                  applied
                      .getOrDefault(each.getValue().actor(), ActorVersions.EMPTY)
                      .contains(each.getValue().version()))
              .map(Map.Entry::getKey)
              .collect(Collectors.toSet());
        });
  }

  private static <T> T peek(Path file, Function<EngineSql, T> work) {
    return DatabaseFiles.peek(
        file,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            return work.apply(sql);
          }
        });
  }

  /// Returns the write that has set each record's value. Deleted records are omitted.
  private static Map<String, Write> lastWrites(
      EngineSql sql, String space, Collection<String> names) {
    var tables = new Tables(sql);
    tables.refresh();
    var reader = new BlameReader(sql, tables);
    var writes = new HashMap<String, Write>();
    for (String name : names) {
      RowBlame.Write write = reader.writeOfProtectedRecord(space, name);
      if (write != null) {
        writes.put(name, new Write(write.actor(), new DbVersion(write.version())));
      }
    }
    return writes;
  }

  /// Changes the records of a snapshot that has no actor ID, in a transaction that replicates. A
  /// crash may leave the file corrupt.
  ///
  /// @param author an otherwise unused actor ID
  public static void update(
      Path snapshot,
      String space,
      ActorId author,
      HybridClock clock,
      Consumer<SortedMap<String, String>> edit) {
    try (Replica replica = Replica.open(ReplicaConfig.file(snapshot, author), clock)) {
      replica.transact(session -> ProtectedRecords.update(session, space, edit));
    }
    SnapshotFile.removeActorId(snapshot, () -> false);
  }
}
