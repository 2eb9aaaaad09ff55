package dev.verdigris.importer;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.Merger;
import dev.verdigris.crr.merge.UnknownSchemaRegistry;
import dev.verdigris.crr.merge.UnmergeableException;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.references.References;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.versionvector.PendingVersionVector;
import dev.verdigris.versionvector.VersionVector;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One node of a recorded scenario, run on the engine. It does not track remote versions, because
/// the scenarios deliver individual changes in any order.
final class VectorNode implements AutoCloseable {
  /// The initial state of a node, which many scenarios share.
  record InitialState(
      ActorId actor, boolean recursiveTriggers, List<String> schema, List<String> replicated) {
    byte[] image() {
      try (var node = new VectorNode(this, null)) {
        schema.forEach(node.connection::exec);
        replicated.forEach(node::replicate);
        return node.connection.serialize();
      }
    }
  }

  private final Connection connection;
  private final Engine engine;
  private final VersionVector versionVector;
  private Sites sites;
  private Merger merger;
  private int rowsImpacted;

  /// Creates a node.
  ///
  /// @param image the serialized initial database, or null when building it
  VectorNode(InitialState initialState, byte @Nullable [] image) {
    ActorId actor = initialState.actor();
    connection = Connection.openMemory();
    if (image != null) {
      connection.deserialize(image);
    }
    connection.exec("PRAGMA recursive_triggers = " + initialState.recursiveTriggers());
    ViewFunctions.register(connection);
    engine = Engine.open(connection, actor);
    versionVector = engine.loadVersionVector();
    sites = new Sites(engine.sql());
    merger = merger();
  }

  private Merger merger() {
    return new Merger(
        engine.sql(),
        engine.tables(),
        sites,
        new Deletions(engine.sql(), new References(engine.sql(), engine.tables())));
  }

  private void replicate(String table) {
    write(() -> {
      engine.writeClocksImmediately();
      engine.alterations().replicate(table);
      engine.alterations().finish();
    });
  }

  /// Runs statements in one transaction. Returns false if one fails, which rolls back all of them.
  boolean transact(List<Object> statements) {
    return write(() -> {
      for (Object statement : statements) {
        List<Object> parts = Json.list(statement);
        run(Json.string(parts.get(0)), Json.list(parts.get(1)));
      }
    });
  }

  void alter(String table, List<Object> statements) {
    write(() -> {
      engine.writeClocksImmediately();
      for (Object statement : statements) {
        connection.exec(Json.string(Json.list(statement).getFirst()));
      }
      ReplicatedTable replicated = engine.tables().find(table);
      if (replicated != null
          && !TableColumns.of(engine.sql(), table).columns().equals(replicated.columns())) {
        engine.alterations().registerAddedColumns(replicated);
        engine.alterations().finish();
      }
    });
  }

  private boolean write(Runnable work) {
    DbVersion version = versionVector.get(engine.actor()).head().next();
    connection.exec("BEGIN IMMEDIATE");
    try {
      engine.beginCapture(version);
      work.run();
      engine.endCapture();
      engine.refresh();
      PendingVersionVector pending = versionVector.beginTransaction();
      if (engine.hasCaptured()) {
        engine.record(version, Timestamp.ZERO);
        pending.recordLocalCommit(engine.actor(), version);
        engine.save(pending);
      }
      connection.exec("COMMIT");
      versionVector.publish(pending);
      return true;
    } catch (SqliteException e) {
      engine.endCapture();
      connection.exec("ROLLBACK");
      engine.onRollback();
      return false;
    }
  }

  private void run(String sql, List<Object> parameters) {
    try (Statement statement = connection.prepare(sql)) {
      for (int i = 0; i < parameters.size(); i++) {
        SqlValues.bind(statement, i + 1, VectorValues.of(parameters.get(i)));
      }
      statement.run();
    }
  }

  /// A recorded change.
  ///
  /// @param rejected whether it claims a local version that was never written, or has an invalid
  ///     site ID
  private record Recorded(ActorId actor, DbVersion version, Change change, boolean rejected) {
    boolean isSameRow(Recorded other) {
      return actor.equals(other.actor)
          && version.equals(other.version)
          && change.table().equals(other.change.table())
          && change.key().equals(other.change.key());
    }
  }

  /// Merges recorded changes.
  ///
  /// @param atomic whether one failure rolls back the batch. If so, adjacent changes of the same
  ///     row and version are merged as a group
  /// @return the number of groups or individual changes that changed a row
  int merge(List<Object> changes, boolean atomic) {
    rowsImpacted = 0;
    resetCaches();
    connection.exec("BEGIN IMMEDIATE");
    var group = new ArrayList<Recorded>();
    boolean failed = false;
    for (Object json : changes) {
      Recorded recorded = recorded(Json.list(json));
      if (!group.isEmpty() && !(atomic && group.getLast().isSameRow(recorded))) {
        failed |= !merge(group);
        group.clear();
      }
      group.add(recorded);
    }
    failed |= !group.isEmpty() && !merge(group);
    connection.exec(failed && atomic ? "ROLLBACK" : "COMMIT");
    if (failed) {
      engine.onRollback();
    }
    return rowsImpacted;
  }

  /// Discards cached tables and sites, which may have been altered or rolled back.
  private void resetCaches() {
    sites = new Sites(engine.sql());
    merger = merger();
  }

  /// cr-sqlite rejects a local version that was never written. Verdigris handles that in the
  /// version vector, which this test bypasses. An invalid site ID cannot be represented at all.
  private boolean merge(List<Recorded> group) {
    if (group.stream().anyMatch(Recorded::rejected)) {
      return false;
    }
    connection.exec("SAVEPOINT change");
    var rows = new int[1];
    try {
      List<Change> changes = group.stream().map(Recorded::change).toList();
      resolve(changes);
      merger.merge(
          sites.ordinal(group.getFirst().actor()),
          group.getFirst().version().value(),
          changes,
          null,
          (_, _) -> rows[0]++);
      connection.exec("RELEASE change");
      rowsImpacted += rows[0];
      return true;
    } catch (UnmergeableException | SqliteException e) {
      connection.exec("ROLLBACK TO change; RELEASE change");
      resetCaches();
      return false;
    }
  }

  /// Resolves changes in the same way as [dev.verdigris.crr.merge.RemoteWrites].
  private void resolve(List<Change> changes) throws UnmergeableException {
    try {
      merger.resolve(changes);
    } catch (UnmergeableException e) {
      if (!changes.stream().allMatch(this::isOfKnownColumn)) {
        throw e;
      }
      new UnknownSchemaRegistry(
              engine.sql(), engine.tables(), new ReplicationObjects(engine.sql(), engine.tables()))
          .register(changes);
      merger.clearCaches();
      merger.resolve(changes);
    }
  }

  /// cr-sqlite rejects changes to unknown columns.
  private boolean isOfKnownColumn(Change change) {
    ReplicatedTable table = engine.tables().find(change.table(), change.key().valueCount());
    return table != null && (change.isRow() || table.columns().contains(change.column()));
  }

  /// Parses `[table, pk, cid, val, col_version, db_version, site, cl, seq, ts]`. A missing site
  /// means the local actor.
  private Recorded recorded(List<Object> change) {
    Object site = change.get(6);
    boolean hasSite = site instanceof String hex && hex.length() == 2 * ActorId.BYTES;
    ActorId actor = hasSite ? ActorId.parse((String) site) : engine.actor();
    var version = new DbVersion(number(change.get(5)));
    boolean rejected =
        site instanceof String hex && hex.length() > 2 * ActorId.BYTES
            || hasSite
                && actor.equals(engine.actor())
                && version.isAfter(versionVector.get(actor).head());
    byte[] key = HexFormat.of().parseHex(Json.string(change.get(1)));
    return new Recorded(
        actor,
        version,
        new Change(
            Json.string(change.get(0)),
            new PackedKey(key),
            Json.string(change.get(2)),
            VectorValues.of(change.get(3)),
            number(change.get(4)),
            number(change.get(7)),
            new Seq(number(change.get(8)))),
        rejected);
  }

  /// Reads a number that a faulty peer may have sent with another type, in which case it counts as
  /// zero.
  private static long number(Object json) {
    return json instanceof Long number ? Math.max(number, 0) : 0;
  }

  /// Returns the table's rows in unspecified order.
  List<List<SqlValue>> rows(String table, List<String> columns) {
    return query(
        "SELECT "
            + String.join(", ", columns.stream().map(Names::quoted).toList())
            + " FROM "
            + Names.quoted(table));
  }

  /// Returns the clocks in the recorded format, without sequence numbers and timestamps.
  List<List<SqlValue>> clocks() {
    return query(
        "SELECT \"table\", lower(hex(pk)), cid, val, col_version, db_version, "
            + "lower(hex(site_id)), cl FROM crsql_changes");
  }

  private List<List<SqlValue>> query(String sql) {
    try (Statement rows = connection.prepare(sql)) {
      var all = new ArrayList<List<SqlValue>>();
      while (rows.step()) {
        var row = new ArrayList<SqlValue>();
        for (int column = 0; column < rows.columnCount(); column++) {
          row.add(SqlValues.read(rows, column));
        }
        all.add(row);
      }
      return all;
    }
  }

  @Override
  public void close() {
    engine.close();
    connection.close();
  }
}
