package dev.verdigris.store;

import dev.verdigris.crr.conflicts.PendingUniqueValues;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForeignDatabase;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.versions.BookTables;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.crr.versions.NewIdentity;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.connection.DatabaseFiles;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A database on its way from one node to another: copied from a node's, then nobody's, then the
/// next one's.
///
/// But for [#copy], nobody else may use the file meanwhile, and an end of the process may leave it
/// broken. On platform threads.
public final class SnapshotFile {

  /// When the rows of a new cluster were written, as far as it knows: 2025.
  private static final long BEGIN_UNIX_NANOS = 1_735_689_600_000_000_000L;

  private static final int CLUSTER_ID_MAX = 0xffff;

  /// Stands for who wrote them until all are there.
  private static final ActorId BEGINNER = new ActorId(0, 1);

  private SnapshotFile() {}

  /// Copies a database as it is now, also while a node writes to it.
  ///
  /// @param to may be there if it is empty
  /// @param stop is asked often
  /// @throws dev.verdigris.sqlite.SqliteException if it fails or was stopped; something may be
  ///     left at `to`
  public static void copy(Path database, Path to, BooleanSupplier stop) {
    DatabaseFiles.copy(database, to, stop);
  }

  /// Whose database it is; null if it is a snapshot, which is nobody's.
  ///
  /// @throws ForeignDatabase if it is none of ours, or of a newer program
  public static @Nullable ActorId actor(Path database) {
    return DatabaseFiles.peek(
        database,
        connection -> {
          if (!Layout.isPresent(connection)) {
            throw new ForeignDatabase("there is no database of a node in the file");
          }
          Layout.check(connection);
          try (var sql = new EngineSql(connection)) {
            return Layout.isNobodys(connection) ? null : new Sites(sql).actor(Sites.OWN);
          }
        });
  }

  /// The id of the cluster that a node's database or a snapshot is of.
  public static int cluster(Path database) {
    return DatabaseFiles.peek(
        database,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            return new MemberTable(sql).clusterId();
          }
        });
  }

  /// Whether cr-sqlite keeps clocks in the database, so that it has to be imported.
  public static boolean isOfCorrosion(Path database) {
    return DatabaseFiles.peek(database, Layout::isOfCorrosion);
  }

  /// Makes a copy nobody's: whichever node is started on it is a new actor. What the former has
  /// written stays that one's. The members that it knew are forgotten.
  ///
  /// @param stop is asked often; once it is true, this fails and the file is of no use
  public static void leaveIdentity(Path copy, BooleanSupplier stop) {
    DatabaseFiles.rewrite(copy, stop, NewIdentity::leave);
  }

  /// Has an actor go on in a snapshot that is nobody's, with all that it has written.
  ///
  /// @param meanwhile an actor that is none otherwise
  /// @param before the database in which the actor has been until now; null if there is none
  /// @return whether the snapshot now holds all transactions of the actor that it has heard of.
  ///     If not, it must not be used: peers do not send a node what is its own
  public static boolean resume(
      Path snapshot, ActorId actor, ActorId meanwhile, @Nullable Path before, HybridClock clock) {
    try (Replica replica = Replica.open(ReplicaConfig.file(snapshot, meanwhile), clock)) {
      if (before != null) {
        takeOver(replica, actor, before);
      }
      if (!replica.books().getOrDefault(actor, ActorVersions.EMPTY).isComplete()) {
        return false;
      }
    }
    DatabaseFiles.rewrite(
        snapshot, () -> false, (sql, tables) -> NewIdentity.resume(sql, tables, actor));
    return true;
  }

  /// Brings what the actor has written and the snapshot lacks.
  private static void takeOver(Replica replica, ActorId actor, Path before) {
    DatabaseFiles.read(
        before,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            takeOver(
                replica,
                sql,
                actor,
                new BookTables(sql, new Sites(sql))
                    .load()
                    .getOrDefault(actor, ActorVersions.EMPTY));
          }
          return true;
        });
  }

  /// Brings what another database holds of an actor and the replica lacks.
  static void takeOver(Replica replica, EngineSql from, ActorId actor, ActorVersions held) {
    RangeSet missing =
        held.held().minus(replica.books().getOrDefault(actor, ActorVersions.EMPTY).held());
    var reader = new ChangesReader(from);
    for (RangeSet.Range range : missing.ranges()) {
      for (long version = range.first(); version <= range.last(); version++) {
        var changesets = new ArrayList<Changeset>();
        reader.readAll(new Need.Whole(actor, VersionRange.of(version, version)), changesets::add);
        replica.apply(changesets);
      }
    }
  }

  /// Makes all rows of a copy new ones, in a cluster that is yet to begin: without clocks, logs,
  /// or any actor of before. What no schema has is gone.
  ///
  /// Equal rows give equal clocks, of one actor that is made from them: nodes that each do this
  /// to a copy of one snapshot agree when they meet.
  ///
  /// @param stop as for [#leaveIdentity]
  /// @return the id of the new cluster, which is not the former's
  public static int beginAnew(Path copy, BooleanSupplier stop) {
    List<String> tables = new ArrayList<>();
    var cluster = new AtomicInteger();
    DatabaseFiles.rewrite(
        copy,
        stop,
        (sql, known) -> {
          cluster.set(new MemberTable(sql).clusterId() + 1 & CLUSTER_ID_MAX);
          known.present().forEach(table -> tables.add(table.name()));
          PendingUniqueValues.pack(sql);
          for (String type : List.of("trigger", "view", "table")) {
            internal(sql, type).stream()
                .filter(name -> !tables.contains(name) && !PendingUniqueValues.is(name))
                .forEach(name -> sql.connection().exec("DROP " + type + " " + Names.quoted(name)));
          }
        });
    ContentDigest content;
    var clock = new HybridClock(() -> BEGIN_UNIX_NANOS);
    try (Replica replica = Replica.open(ReplicaConfig.file(copy, BEGINNER), clock)) {
      replica.setClusterId(cluster.get());
      tables.forEach(replica.core().schema()::replicate);
      replica.core().schema().restorePendingUniqueValues();
      content = replica.digest();
    }
    DatabaseFiles.rewrite(
        copy,
        stop,
        (sql, known) -> {
          NewIdentity.leave(sql, known);
          sql.get("UPDATE __vg_site SET site_id = ?1 WHERE site_id = ?2")
              .bindBlob(1, writerOf(content).toBytes())
              .bindBlob(2, BEGINNER.toBytes())
              .run();
        });
    return cluster.get();
  }

  /// In the form of a UUIDv8, so that it is nobody who was drawn by chance.
  private static ActorId writerOf(ContentDigest content) {
    return new ActorId(
        content.rows() & ~0xf000L | 0x8000L,
        content.clocks() & Long.MAX_VALUE >> 1 | Long.MIN_VALUE);
  }

  private static List<String> internal(EngineSql sql, String type) {
    var names = new ArrayList<String>();
    try (Statement rows =
        sql.connection().prepare("SELECT name FROM sqlite_schema WHERE type = ?1")) {
      rows.bindText(1, type);
      while (rows.step()) {
        String name = Objects.requireNonNull(rows.columnText(0));
        if (Names.isInternal(name)) {
          names.add(name);
        }
      }
    }
    return names;
  }
}
