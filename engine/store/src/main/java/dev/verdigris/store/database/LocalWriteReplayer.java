package dev.verdigris.store.database;

import dev.verdigris.crr.capture.LastWriteWins;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.replica.WriteSession;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Replays into a new database the local writes of a retired database that no peer has received.
///
/// Rows that the node created are inserted with their current values. Its updates and deletions of
/// other nodes' rows are repeated if those rows still exist. A write to the KV table is skipped if
/// the new database has a later one.
public final class LocalWriteReplayer {
  private static final int LOCAL_SITE = 0;

  /// The number of statements per transaction.
  private static final int BATCH_SIZE = 500;

  private final EngineSql sql;
  private final Tables tables;
  private final RangeSet replicatedVersions;
  private final boolean hasUnsharedRemoteWrites;

  /// A statement and its parameter values, in order.
  private record Write(String table, String sql, List<SqlValue> values) {
    void run(LocalSession session) {
      if (table.equals(ProtectedTable.NAME)) {
        ((WriteSession) session).writeProtected(connection -> run(connection.prepare(sql)));
      } else {
        run(session.prepare(sql));
      }
    }

    private void run(Statement statement) {
      try (statement) {
        SqlValues.bind(statement, 1, values);
        statement.run();
      }
    }
  }

  /// The result of a replay.
  ///
  /// @param written the number of statements that succeeded, including those that matched no row
  /// @param rejected the number of statements that the new database rejected because its schema
  ///     differs
  /// @param reason the error of the first rejected statement, or null if there was none
  public record Outcome(long written, long rejected, @Nullable String reason) {}

  /// Runs a transaction and rethrows any exception from its work.
  @FunctionalInterface
  public interface Transactions {
    void run(LocalWork<Boolean, RuntimeException> work);
  }

  private LocalWriteReplayer(
      EngineSql sql, Tables tables, RangeSet replicatedVersions, boolean hasUnsharedRemoteWrites) {
    this.sql = sql;
    this.tables = tables;
    this.replicatedVersions = replicatedVersions;
    this.hasUnsharedRemoteWrites = hasUnsharedRemoteWrites;
  }

  /// Replays the writes that are in `retired` and not in `versionVector`.
  ///
  /// @param versionVector the version vector of the new database, which includes everything that
  ///     peers have
  /// @param target runs transactions on the new database
  public static Outcome replay(
      Replica retired, SortedMap<ActorId, ActorVersions> versionVector, Transactions target) {
    boolean hasUnsharedRemoteWrites =
        retired.versionVector().entrySet().stream()
            .anyMatch(
                entry ->
                    !entry.getKey().equals(retired.actor())
                        && !versionVector
                            .getOrDefault(entry.getKey(), ActorVersions.EMPTY)
                            .completeVersions()
                            .containsAll(entry.getValue().completeVersions()));
    var replayer =
        new LocalWriteReplayer(
            retired.sql(),
            retired.tables(),
            versionVector.getOrDefault(retired.actor(), ActorVersions.EMPTY).completeVersions(),
            hasUnsharedRemoteWrites);
    var batch = new ArrayList<Write>();
    var outcome = new Outcome[] {new Outcome(0, 0, null)};
    var identities = new AtomicReference<>(retired.tables().identities());
    target.run(
        session -> {
          identities.set(Identities.read(session::prepare));
          return true;
        });
    replayer.forEach(
        Objects.requireNonNull(identities.get()),
        write -> {
          batch.add(write);
          if (batch.size() == BATCH_SIZE) {
            outcome[0] = run(batch, target, outcome[0]);
            batch.clear();
          }
        });
    return run(batch, target, outcome[0]);
  }

  private static Outcome run(List<Write> batch, Transactions target, Outcome previous) {
    List<Write> writes = List.copyOf(batch);
    try {
      target.run(
          session -> {
            session.disableForeignKeys(); // Child rows may come before their parents.
            session.disableChecks(); // The writes were acknowledged, and meet newer rows here.
            writes.forEach(write -> write.run(session));
            return true;
          });
      return new Outcome(
          previous.written() + writes.size(), previous.rejected(), previous.reason());
    } catch (SqliteException e) {
      if (writes.size() == 1) {
        return new Outcome(
            previous.written(),
            previous.rejected() + 1,
            previous.reason() == null ? e.message() : previous.reason());
      }
      Outcome outcome = previous;
      for (Write write : writes) {
        outcome = run(List.of(write), target, outcome);
      }
      return outcome;
    }
  }

  /// @param target the names in the new database, where tables and columns may have been renamed
  private void forEach(Identities target, Consumer<Write> action) {
    for (ReplicatedTable table : tables.all()) {
      if (table.isPresent()
          && (!Names.isInternal(table.name()) || table.name().equals(ProtectedTable.NAME))) {
        forEach(table, target.translate(table), action);
      }
    }
  }

  private void forEach(ReplicatedTable source, ReplicatedTable table, Consumer<Write> action) {
    var clock = new ClockRow();
    int keys = table.keys().size();
    try (Statement all = sql.connection().prepare(new TableSql(source).selectAll())) {
      while (all.step()) {
        clock.read(table, all, keys);
        var key = new LinkedHashMap<String, SqlValue>();
        for (int i = 0; i < keys; i++) {
          key.put(table.keys().get(i), SqlValues.read(all, i));
        }
        if (!clock.isAlive()) {
          if (isUnreplicated(clock.site(), clock.version())) {
            action.accept(delete(table, key, clock.causalLength()));
          }
          continue;
        }
        boolean createdLocally = wasCreatedLocally(clock);
        var row = new LinkedHashMap<String, SqlValue>();
        var written = new ArrayList<String>();
        for (int column = 0; column < table.columns().size(); column++) {
          PackedCells cells = clock.cells();
          boolean unreplicated =
              cells.isPresent(column) && isUnreplicated(cells.site(column), cells.version(column));
          if (table.hasColumn(column) && (createdLocally || unreplicated)) {
            String name = table.columns().get(column);
            row.put(name, SqlValues.read(all, keys + ClockRow.COLUMNS + column));
            if (unreplicated) {
              written.add(name);
            }
          }
        }
        if (createdLocally) {
          action.accept(insert(table, key, clock.causalLength(), row, written));
        } else if (!row.isEmpty()) {
          action.accept(update(table, key, clock.causalLength(), row));
        }
      }
    }
  }

  private boolean isUnreplicated(long site, long version) {
    return site == LOCAL_SITE && !replicatedVersions.contains(version);
  }

  /// Returns whether this node created the row. After a merge, the row clock names the actor that
  /// wrote most of its cells, so only a cell that was written exactly once proves it.
  private boolean wasCreatedLocally(ClockRow clock) {
    if (!isUnreplicated(clock.site(), clock.version())) {
      return false;
    }
    boolean proven = !hasUnsharedRemoteWrites || clock.hasSentinel();
    for (int column = 0; column < clock.cells().columns() && !proven; column++) {
      proven = clock.cells().columnVersion(column) == 1;
    }
    return proven;
  }

  private static Write delete(ReplicatedTable table, Map<String, SqlValue> key, long causalLength) {
    var values = new ArrayList<SqlValue>();
    String where = where(table, key, causalLength, values);
    return new Write(table.name(), "DELETE FROM " + Names.quoted(table.name()) + where, values);
  }

  private static Write update(
      ReplicatedTable table,
      Map<String, SqlValue> key,
      long causalLength,
      Map<String, SqlValue> row) {
    var values = new ArrayList<>(row.values());
    String where = where(table, key, causalLength, values);
    return new Write(
        table.name(),
        "UPDATE "
            + Names.quoted(table.name())
            + " SET "
            + row.keySet().stream()
                .map(name -> Names.quoted(name) + " = ?")
                .collect(Collectors.joining(", "))
            + where,
        values);
  }

  private static Write insert(
      ReplicatedTable table,
      Map<String, SqlValue> key,
      long causalLength,
      Map<String, SqlValue> row,
      List<String> written) {
    var all = new LinkedHashMap<>(key);
    all.putAll(row); // The original key text is a column with the key's name.
    var values = new ArrayList<>(all.values());
    String condition = "1";
    if (LastWriteWins.appliesTo(table)) {
      condition = "coalesce(" + new TableSql(table).causalLengthAtMost() + ", 1)";
      values.addAll(key.values());
      values.add(SqlValue.of(causalLength));
    }
    return new Write(
        table.name(),
        "INSERT INTO "
            + Names.quoted(table.name())
            + "("
            + names(all.keySet())
            + ") SELECT "
            + all.keySet().stream().map(_ -> "?").collect(Collectors.joining(", "))
            + " WHERE "
            + condition
            + " ON CONFLICT ("
            + names(key.keySet())
            + ") DO "
            + (written.isEmpty()
                ? "NOTHING"
                : "UPDATE SET "
                    + written.stream()
                        .map(name -> Names.quoted(name) + " = excluded." + Names.quoted(name))
                        .collect(Collectors.joining(", "))),
        values);
  }

  /// Returns a `WHERE` clause that matches the row unless it was deleted and reinserted since.
  private static String where(
      ReplicatedTable table, Map<String, SqlValue> key, long causalLength, List<SqlValue> values) {
    values.addAll(key.values());
    values.addAll(key.values());
    values.add(SqlValue.of(causalLength));
    return " WHERE "
        + key.keySet().stream()
            .map(name -> Names.quoted(name) + " = ?")
            .collect(Collectors.joining(" AND "))
        + " AND "
        + new TableSql(table).causalLengthAtMost();
  }

  private static String names(Iterable<String> names) {
    var list = new ArrayList<String>();
    names.forEach(name -> list.add(Names.quoted(name)));
    return String.join(", ", list);
  }
}
