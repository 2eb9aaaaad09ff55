package dev.verdigris.store;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.BookTables;
import dev.verdigris.crr.versions.NewIdentity;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.connection.DatabaseFiles;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// A node's database on its way to a peer that lacks nearly all of it, instead of row by row.
///
/// Only what is replicated goes along: tables, views and triggers that somebody has made on one
/// node alone stay there. On platform threads.
public final class PeerSnapshot {
  private static final int FAULTS_MAX = 20;

  private PeerSnapshot() {}

  /// Makes a snapshot of what a database holds now, also while a node writes to it.
  ///
  /// @param to may be there if it is empty
  /// @param stop is asked often
  /// @throws dev.verdigris.sqlite.SqliteException if it fails or was stopped; something may be
  ///     left at `to`
  public static void make(Path database, Path to, BooleanSupplier stop) {
    DatabaseFiles.copyWithoutSync(database, to, stop);
    if (hasLocal(to)) {
      DatabaseFiles.rewrite(to, stop, PeerSnapshot::dropLocal);
    }
  }

  /// Whether a database has anything that is on its node alone.
  public static boolean hasLocal(Path database) {
    return DatabaseFiles.peek(
        database,
        connection -> {
          Layout.check(connection);
          try (var sql = new EngineSql(connection)) {
            var tables = new Tables(sql);
            tables.refresh();
            return !local(connection, tables).isEmpty();
          }
        });
  }

  /// Begins a new actor in a snapshot that a peer has sent, of which nothing is believed that
  /// could run here: triggers are made anew.
  ///
  /// @param stop is asked often; once it is true, this fails and the file is of no use
  /// @throws IllegalStateException if the file is damaged or none of ours
  /// @throws dev.verdigris.sqlite.SqliteException if it cannot be read or was stopped
  public static Replica receive(
      Path snapshot, ActorId fresh, HybridClock clock, BooleanSupplier stop) {
    DatabaseFiles.peek(
        snapshot,
        connection -> {
          connection.stopWhen(stop);
          requireWhole(connection);
          Layout.check(connection);
          return true;
        });
    DatabaseFiles.rewrite(
        snapshot,
        stop,
        (sql, tables) -> {
          dropLocal(sql, tables);
          names(sql.connection(), "type = 'trigger'")
              .forEach(trigger -> sql.connection().exec("DROP TRIGGER " + Names.quoted(trigger)));
          NewIdentity.leave(sql, tables);
        });
    Replica replica = Replica.open(ReplicaConfig.file(snapshot, fresh), clock);
    try {
      replica.core().schema().recreateTriggers();
      return replica;
    } catch (Throwable e) {
      replica.close();
      throw e;
    }
  }

  /// Brings what a node has got or written while the snapshot was on its way, and whom it knows.
  ///
  /// @param replica on the snapshot
  /// @param before the node's database until now
  public static void takeOver(Replica replica, Path before) {
    List<RememberedMember> members =
        DatabaseFiles.read(
            before,
            connection -> {
              try (var sql = new EngineSql(connection)) {
                SortedMap<ActorId, ActorVersions> books =
                    new BookTables(sql, new Sites(sql)).load();
                books.forEach((actor, book) -> SnapshotFile.takeOver(replica, sql, actor, book));
                return new MemberTable(sql).load();
              }
            });
    replica.remember(members);
  }

  private record Local(String type, String name) {}

  /// In an order in which they can be dropped.
  private static List<Local> local(Connection connection, Tables tables) {
    var replicated = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    tables.present().stream().map(ReplicatedTable::name).forEach(replicated::add);
    var local = new ArrayList<Local>();
    names(connection, "type = 'trigger'").stream()
        .filter(name -> !Names.isInternal(name))
        .forEach(name -> local.add(new Local("TRIGGER", name)));
    names(connection, "type = 'view'").stream()
        .filter(name -> !Names.isInternal(name))
        .forEach(name -> local.add(new Local("VIEW", name)));
    // Virtual ones first, which take tables with them that nobody else can drop.
    names(connection, "type = 'table' ORDER BY rootpage > 0").stream()
        .filter(
            name ->
                !Names.isInternal(name)
                    && !replicated.contains(name)
                    && !name.startsWith("sqlite_"))
        .forEach(name -> local.add(new Local("TABLE", name)));
    return local;
  }

  private static void dropLocal(EngineSql sql, Tables tables) {
    sql.connection().exec("PRAGMA secure_delete = ON"); // what is dropped is nobody's business
    local(sql.connection(), tables)
        .forEach(
            one ->
                sql.connection().exec("DROP " + one.type + " IF EXISTS " + Names.quoted(one.name)));
  }

  private static List<String> names(Connection connection, String which) {
    var names = new ArrayList<String>();
    try (Statement rows = connection.prepare("SELECT name FROM sqlite_schema WHERE " + which)) {
      while (rows.step()) {
        names.add(Objects.requireNonNull(rows.columnText(0)));
      }
    }
    return names;
  }

  /// Rows may break what their table says, as they do at the peer: a stand-in for a unique value
  /// does.
  private static void requireWhole(Connection connection) {
    try (Statement rows = connection.prepare("PRAGMA quick_check(" + FAULTS_MAX + ")")) {
      while (rows.step()) {
        String fault = Objects.requireNonNull(rows.columnText(0));
        if (!fault.equals("ok")
            && !fault.startsWith("CHECK constraint failed in ")
            && !fault.startsWith("NULL value in ")) {
          throw new IllegalStateException("the snapshot is damaged: " + fault.strip());
        }
      }
    }
  }
}
