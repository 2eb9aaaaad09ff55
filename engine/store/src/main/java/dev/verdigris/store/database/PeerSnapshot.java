package dev.verdigris.store.database;

import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.crr.versions.NewIdentity;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.connection.DatabaseFiles;
import dev.verdigris.store.replica.BuiltInObjects;
import dev.verdigris.store.replica.IdempotencyTable;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// Creates and installs the database snapshot that a node sends to a peer which lacks almost all
/// data, instead of syncing row by row.
///
/// A snapshot contains only replicated objects, not the local tables, views and triggers of the
/// sender. Call these methods on a platform thread.
public final class PeerSnapshot {
  private static final int INTEGRITY_ERRORS_MAX = 20;

  private PeerSnapshot() {}

  /// Creates a snapshot of a database, which a node may be writing to.
  ///
  /// @param target must not exist, or be empty
  /// @param shouldStop polled frequently
  /// @throws dev.verdigris.sqlite.SqliteException if it fails or is stopped; a partial file may
  ///     remain at `target`
  public static void create(Path database, Path target, BooleanSupplier shouldStop) {
    DatabaseFiles.copyWithoutSync(database, target, shouldStop);
    boolean hasLocalObjects = hasLocalObjects(target);
    DatabaseFiles.rewrite(
        target,
        shouldStop,
        (sql, tables) -> {
          DeletedKeys.eraseIn(sql.connection());
          if (hasLocalObjects) {
            dropLocalObjects(sql, tables);
          }
        });
  }

  /// Returns whether a database has any table, view or trigger that is not replicated, other
  /// than the built-in views, which the node creates again.
  public static boolean hasLocalObjects(Path database) {
    return DatabaseFiles.peek(
        database,
        connection -> {
          DatabaseFormat.check(connection);
          try (var sql = new EngineSql(connection)) {
            var tables = new Tables(sql);
            tables.refresh();
            List<String> builtIn =
                names(
                    connection,
                    "type = 'view' AND instr(sql, '" + BuiltInObjects.VIEW_MARKER + "')");
            return localObjects(connection, tables).stream()
                .anyMatch(object -> !builtIn.contains(object.name()));
          }
        });
  }

  /// Returns whether a database lists the result of a comparison of keys, which a snapshot would replace.
  public static boolean hasMissedDeletions(Path database) {
    return DatabaseFiles.peek(
        database,
        connection ->
            connection
                .query("SELECT 1 FROM " + Names.DISCARDED + " WHERE winner_version = 0")
                .exist());
  }

  /// Opens a snapshot received from a peer under a new actor ID. No executable content of the
  /// snapshot is trusted: all triggers are recreated.
  ///
  /// @param shouldStop polled frequently; once it is true, this method fails and the file is
  ///     unusable
  /// @throws IllegalStateException if the file is corrupt or not a Verdigris database
  /// @throws dev.verdigris.sqlite.SqliteException if the file cannot be read or the work is stopped
  public static Replica receive(
      Path snapshot, ActorId newActor, HybridClock clock, BooleanSupplier shouldStop) {
    DatabaseFiles.peek(
        snapshot,
        connection -> {
          connection.stopWhen(shouldStop);
          requireIntegrity(connection);
          DatabaseFormat.check(connection);
          return true;
        });
    DatabaseFiles.rewrite(
        snapshot,
        shouldStop,
        (sql, tables) -> {
          dropLocalObjects(sql, tables);
          names(sql.connection(), "type = 'trigger'")
              .forEach(trigger -> sql.connection().exec("DROP TRIGGER " + Names.quoted(trigger)));
          NewIdentity.makeUnowned(sql, tables);
        });
    Replica replica = Replica.open(ReplicaConfig.file(snapshot, newActor), clock);
    try {
      replica.core().schema().recreateTriggers();
      return replica;
    } catch (Throwable e) {
      replica.close();
      throw e;
    }
  }

  /// Copies into the snapshot the member list, the cluster identity, the idempotency keys, and the
  /// versions that the node received or wrote during the download.
  ///
  /// @param replica the replica opened on the snapshot
  /// @param previousDatabase the database that the node has used until now
  public static void copyMissingState(Replica replica, Path previousDatabase) {
    List<PersistedMember> members =
        DatabaseFiles.read(
            previousDatabase,
            connection -> {
              try (var sql = new EngineSql(connection)) {
                replica.apply(
                    List.of(),
                    new EpochState(new EpochTable(sql, new Sites(sql)).load(), null).stored());
                new VersionCopier(sql, replica).copyAll();
                new IdempotencyTable(replica.sql()).replaceWith(new IdempotencyTable(sql));
                ClusterIdentity.load(replica.connection())
                    .plus(ClusterIdentity.load(connection).authorities())
                    .save(replica.connection());
                return new MemberTable(sql).load();
              }
            });
    replica.saveMembers(members);
  }

  private record LocalObject(String type, String name) {}

  /// Returns the objects that are not replicated, in an order in which they can be dropped.
  private static List<LocalObject> localObjects(Connection connection, Tables tables) {
    var replicated = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    tables.present().stream().map(ReplicatedTable::name).forEach(replicated::add);
    var objects = new ArrayList<LocalObject>();
    names(connection, "type = 'trigger'").stream()
        .filter(name -> !Names.isInternal(name))
        .forEach(name -> objects.add(new LocalObject("TRIGGER", name)));
    names(connection, "type = 'view'").stream()
        .filter(name -> !Names.isInternal(name))
        .forEach(name -> objects.add(new LocalObject("VIEW", name)));
    // Virtual tables come first, because their shadow tables can only be dropped with them.
    names(connection, "type = 'table' ORDER BY rootpage > 0").stream()
        .filter(name ->
            !Names.isInternal(name) && !replicated.contains(name) && !name.startsWith("sqlite_"))
        .forEach(name -> objects.add(new LocalObject("TABLE", name)));
    return objects;
  }

  private static void dropLocalObjects(EngineSql sql, Tables tables) {
    sql.connection().exec("PRAGMA secure_delete = ON"); // Dropped data must not reach the peer.
    localObjects(sql.connection(), tables)
        .forEach(object ->
            sql.connection()
                .exec("DROP " + object.type + " IF EXISTS " + Names.quoted(object.name)));
  }

  private static List<String> names(Connection connection, String condition) {
    return connection.query("SELECT name FROM sqlite_schema WHERE " + condition).texts();
  }

  /// Runs an integrity check. `CHECK` and `NOT NULL` violations are accepted, because merged rows
  /// and placeholders can cause them on the peer too.
  private static void requireIntegrity(Connection connection) {
    connection.exec("PRAGMA ignore_check_constraints = ON");
    for (String error :
        connection.query("PRAGMA quick_check(" + INTEGRITY_ERRORS_MAX + ")").texts()) {
      if (!error.equals("ok") && !error.startsWith("NULL value in ")) {
        throw new IllegalStateException("the snapshot is corrupt: " + error.strip());
      }
    }
  }
}
