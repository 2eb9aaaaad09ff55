package dev.verdigris.store.database;

import dev.verdigris.crr.HiddenSchemaReader;
import dev.verdigris.crr.conflicts.ReplacingWrites;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.HiddenSchemaStats;
import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.crr.verify.ContentReader;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.crr.versions.NewIdentity;
import dev.verdigris.crr.versions.ShadowTransfer;
import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.connection.DatabaseFiles;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Operations on a database file for backup and restore: copying it from a node, removing its actor
/// ID, and preparing it for another node.
///
/// Except for [#copy], the methods that write need exclusive use of the file, and a crash may leave
/// it corrupt. Call these methods on a platform thread.
public final class SnapshotFile {

  /// The timestamp given to all rows of a new cluster: 1 January 2025.
  private static final long NEW_CLUSTER_UNIX_NANOS = 1_735_689_600_000_000_000L;

  private static final int CLUSTER_ID_MAX = 0xffff;

  /// The temporary author of those rows, until all of them have been written.
  private static final ActorId TEMPORARY_AUTHOR = new ActorId(0, 1);

  /// The same for the values that the schema does not show.
  private static final ActorId TEMPORARY_SHADOW_AUTHOR = new ActorId(0, 2);

  private SnapshotFile() {}

  /// Writes a consistent copy of a database, which a node may be writing to.
  ///
  /// @param target must not exist, or be empty
  /// @param shouldStop polled frequently
  /// @throws dev.verdigris.sqlite.SqliteException if it fails or is stopped; a partial file may
  ///     remain at `target`
  public static void copy(Path database, Path target, BooleanSupplier shouldStop) {
    DatabaseFiles.copy(database, target, shouldStop);
  }

  /// Returns the actor ID of a database, or null if it is a snapshot without one.
  ///
  /// @throws IncompatibleDatabaseException if it is not a Verdigris database, or was written by a
  ///     newer version
  public static @Nullable ActorId actor(Path database) {
    return DatabaseFiles.peek(
        database,
        connection -> {
          if (!Layout.isPresent(connection)) {
            throw new IncompatibleDatabaseException("the file is not a Verdigris database");
          }
          DatabaseFormat.check(connection);
          try (var sql = new EngineSql(connection)) {
            return Layout.isUnowned(connection) ? null : new Sites(sql).actor(Sites.OWN);
          }
        });
  }

  /// Returns whether a database knows of no other node, neither as a member nor as a writer.
  public static boolean isSolitary(Path database) {
    return DatabaseFiles.peek(
        database,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            return Layout.isPresent(connection)
                && new MemberTable(sql).load().isEmpty()
                && NewIdentity.owners(sql)
                    .containsAll(
                        sql.query("SELECT ordinal FROM __vg_site").map(row -> row.columnLong(0)));
          }
        });
  }

  /// Returns the cluster ID stored in a database or snapshot.
  public static int cluster(Path database) {
    return DatabaseFiles.peek(
        database,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            return new MemberTable(sql).clusterId();
          }
        });
  }

  /// Returns whether the database contains cr-sqlite clocks, and so has to be imported.
  public static boolean isCorrosionDatabase(Path database) {
    return DatabaseFiles.peek(database, Layout::isCorrosionDatabase);
  }

  /// Removes the actor ID and the member list from a copy, so that any node started on it becomes a
  /// new actor. Existing versions still belong to the previous actor. Also erases the [DeletedKeys].
  ///
  /// @param shouldStop polled frequently; once it is true, this method fails and the file is
  ///     unusable
  public static void removeActorId(Path copy, BooleanSupplier shouldStop) {
    DatabaseFiles.rewrite(
        copy,
        shouldStop,
        (sql, tables) -> {
          DeletedKeys.eraseIn(sql.connection());
          NewIdentity.makeUnowned(sql, tables);
        });
  }

  /// Lets an existing actor continue in a snapshot that has no actor ID, with all versions that it
  /// has written.
  ///
  /// @param temporaryActor an otherwise unused actor ID
  /// @param previousDatabase the database that the actor has used until now, or null if there is
  ///     none
  /// @return whether the snapshot now contains all known versions of the actor. If not, it must not
  ///     be used, because peers never send a node its own versions.
  public static boolean resume(
      Path snapshot,
      ActorId actor,
      ActorId temporaryActor,
      @Nullable Path previousDatabase,
      HybridClock clock) {
    try (Replica replica = Replica.open(ReplicaConfig.file(snapshot, temporaryActor), clock)) {
      if (previousDatabase != null) {
        copyMissingVersions(replica, actor, previousDatabase);
      }
      if (!replica.versionVector().getOrDefault(actor, ActorVersions.EMPTY).isComplete()) {
        return false;
      }
    }
    DatabaseFiles.rewrite(
        snapshot, () -> false, (sql, tables) -> NewIdentity.resume(sql, tables, actor));
    return true;
  }

  /// Copies the versions of `actor` that the snapshot lacks from the actor's previous database.
  private static void copyMissingVersions(Replica replica, ActorId actor, Path previousDatabase) {
    DatabaseFiles.read(
        previousDatabase,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            // The versions may have lost deletions, and peers would not notice that the snapshot
            // lacks them. The deletions of other actors are left to a comparison with a peer,
            // because the previous database may not have synced the rows that they have deleted.
            long collected = new GcMarks(sql).horizonOf(actor);
            if (collected > 0) {
              GcHorizon horizon = GcHorizon.EMPTY.with(actor, collected);
              new KeyComparison(new Effect.CompareKeys(actor, horizon), replica.localRows(_ -> {}))
                  .run(new ContentReader(sql)::read);
            }
            replica.apply(
                List.of(),
                new EpochState(new EpochTable(sql, new Sites(sql)).load(), null).stored());
            new VersionCopier(sql, replica).copyOwn(actor);
          }
          return true;
        });
  }

  /// Prepares a copy for a new cluster: all rows become new rows, and the previous clocks, version
  /// log and actors are discarded. Values that the schema does not show are kept.
  ///
  /// Equal rows produce equal clocks, under an actor ID derived from them. Nodes that each do this
  /// to a copy of the same snapshot are therefore already converged.
  ///
  /// @param shouldStop as for [#removeActorId]
  /// @return the ID of the new cluster, which differs from the previous one
  public static int resetForNewCluster(Path copy, BooleanSupplier shouldStop) {
    return reset(copy, Map.of(), shouldStop);
  }

  /// Like [#resetForNewCluster], for a copy from another cluster: it also erases all protected
  /// records, and the rows of `emptiedTables`.
  public static int resetForImport(Path copy, Set<String> emptiedTables) {
    var erased = new HashMap<String, Predicate<List<SqlValue>>>();
    emptiedTables.forEach(table -> erased.put(table, _ -> true));
    erased.put(ProtectedTable.NAME, _ -> true);
    return resetWithout(copy, erased);
  }

  /// Like [#resetForNewCluster], but first erases rows, even those that the schema does not show.
  ///
  /// @param erased a condition on the key, by table name. The tables need not exist
  public static int resetWithout(Path copy, Map<String, Predicate<List<SqlValue>>> erased) {
    return reset(copy, erased, () -> false);
  }

  private static int reset(
      Path copy, Map<String, Predicate<List<SqlValue>>> erased, BooleanSupplier shouldStop) {
    ClusterIdentity identity = ClusterIdentity.of(copy);
    List<String> tables = new ArrayList<>();
    var cluster = new AtomicInteger();
    DatabaseFiles.rewrite(
        copy,
        shouldStop,
        (sql, replicated) -> {
          cluster.set(new MemberTable(sql).clusterId() + 1 & CLUSTER_ID_MAX);
          replicated.present().forEach(table -> tables.add(table.name()));
          DeletedKeys.eraseIn(sql.connection());
          dropMetadata(sql, replicated, erased);
        });
    ContentDigest content;
    long shadowChecksum;
    var clock = new HybridClock(() -> NEW_CLUSTER_UNIX_NANOS);
    try (Replica replica = Replica.open(ReplicaConfig.file(copy, TEMPORARY_AUTHOR), clock)) {
      replica.setClusterId(cluster.get());
      tables.forEach(replica.core().schema()::replicate);
      content = replica.digest();
      shadowChecksum =
          ShadowTransfer.replay(
              replica.sql(),
              replica.tables(),
              TEMPORARY_SHADOW_AUTHOR,
              clock.now(),
              chunk -> {
                if (shouldStop.getAsBoolean()) {
                  throw new IllegalStateException("the operation was cancelled");
                }
                replica.apply(List.of(chunk));
              });
    }
    DatabaseFiles.rewrite(
        copy,
        shouldStop,
        (sql, replicated) -> {
          sql.connection().exec("DROP TABLE " + ShadowTransfer.TABLE);
          NewIdentity.makeUnowned(sql, replicated);
          identity.save(sql.connection());
          rename(sql, TEMPORARY_AUTHOR, deriveActorId(content, 0));
          rename(sql, TEMPORARY_SHADOW_AUTHOR, deriveActorId(content, shadowChecksum + 1));
        });
    return cluster.get();
  }

  /// Leaves the visible rows, the names of tables and columns, and a [ShadowTransfer].
  private static void dropMetadata(
      EngineSql sql, Tables tables, Map<String, Predicate<List<SqlValue>>> erased) {
    ViewFunctions.register(sql.connection());
    var winners = new ArrayList<ShadowTransfer.Cell>();
    ReplacingWrites.forEach(
        sql,
        tables,
        (table, key, column) -> winners.add(new ShadowTransfer.Cell(table, key, column)));
    ShadowTransfer.save(
        sql, tables, winners, (table, key) -> erased.getOrDefault(table, _ -> false).test(key));
    if (!erased.isEmpty()) {
      sql.connection().exec("PRAGMA secure_delete = ON");
    }
    for (String type : List.of("trigger", "view", "table")) {
      internalObjects(sql, type).stream()
          .filter(name -> tables.find(name) == null)
          .filter(name -> !name.equals(Identities.TABLE) && !name.equals(ShadowTransfer.TABLE))
          .forEach(name -> sql.connection().exec("DROP " + type + " " + Names.quoted(name)));
    }
    for (ReplicatedTable table : tables.present()) {
      Predicate<List<SqlValue>> isErased = erased.get(table.name());
      if (isErased != null) {
        erase(sql, table, isErased);
      }
    }
  }

  private static void erase(
      EngineSql sql, ReplicatedTable table, Predicate<List<SqlValue>> isErased) {
    sql
        .query("SELECT " + Names.quotedList(table.keys()) + " FROM " + Names.quoted(table.name()))
        .map(row -> SqlValues.read(row, 0, table.keys().size()))
        .stream()
        .filter(isErased)
        .forEach(
            key -> SqlValues.bind(sql.get(new MergeSql(table).deleteRow(false)), 1, key).run());
  }

  private static void rename(EngineSql sql, ActorId from, ActorId to) {
    sql.get("UPDATE __vg_site SET site_id = ?1 WHERE site_id = ?2")
        .bindBlob(1, to.toBytes())
        .bindBlob(2, from.toBytes())
        .run();
  }

  /// Returns the written value of a column by the key of each row, also if the schema lacks the
  /// table or column. A value that was never written is omitted.
  public static Map<List<SqlValue>, SqlValue> readColumn(Path file, String table, String column) {
    return inspect(
        file,
        sql -> {
          var tables = new Tables(sql);
          tables.refresh();
          var values = new HashMap<List<SqlValue>, SqlValue>();
          for (ReplicatedTable each : tables.all()) {
            int id = each.columns().indexOf(column);
            if (each.name().equals(table) && id >= 0) {
              int keys = each.keys().size();
              var clock = new ClockRow();
              sql.query(new TableSql(each).selectAll())
                  .forEach(row -> {
                    clock.read(each, row, keys);
                    if (clock.cells().isPresent(id)) {
                      values.put(
                          SqlValues.read(row, 0, keys),
                          SqlValues.read(row, keys + ClockRow.COLUMNS + id));
                    }
                  });
            }
          }
          return values;
        });
  }

  /// Returns what a database stores but its schema does not show.
  public static HiddenSchemaStats hiddenSchema(Path file) {
    return inspect(file, HiddenSchemaReader::read);
  }

  private static <T> T inspect(Path file, Function<EngineSql, T> work) {
    return DatabaseFiles.peek(
        file,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            return work.apply(sql);
          }
        });
  }

  /// Returns whether this is the fixed timestamp that [#resetForNewCluster] gives to all rows.
  static boolean isNewClusterTime(Timestamp time) {
    return time.unixMillis() == NEW_CLUSTER_UNIX_NANOS / 1_000_000;
  }

  /// Derives an actor ID from the contents. It is a UUIDv8, so it cannot collide with a random ID.
  private static ActorId deriveActorId(ContentDigest content, long variant) {
    return new ActorId(
        content.rows() & ~0xf000L | 0x8000L,
        (content.clocks() ^ variant) & Long.MAX_VALUE >> 1 | Long.MIN_VALUE);
  }

  private static List<String> internalObjects(EngineSql sql, String type) {
    List<String> names = sql.query("SELECT name FROM sqlite_schema WHERE type = ?1", type).texts();
    return names.stream().filter(Names::isInternal).toList();
  }
}
