package dev.verdigris.store;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes again what the node of a database that was set aside has written and no peer holds.
///
/// Rows that the node has made are inserted, with what else it has written to them. Rows of others
/// that it has changed or deleted are changed or deleted, if they are still there.
public final class LocalWriteReplayer {
  private static final int OWN_SITE = 0;

  /// Statements of one transaction.
  private static final int BATCH = 500;

  private final EngineSql sql;
  private final Tables tables;
  private final RangeSet known;
  private final boolean hadCompany;

  /// A statement and its values, in the order of its parameters.
  private record Write(String sql, List<SqlValue> values) {}

  /// @param written statements that did what they say, or found nothing to change
  /// @param refused those that the database did not take, as it has another schema
  /// @param reason why it refused the first; null if it refused none
  public record Outcome(long written, long refused, @Nullable String reason) {}

  /// Runs a transaction; throws what its work throws.
  @FunctionalInterface
  public interface Transactions {
    void run(LocalWork<Boolean, RuntimeException> work);
  }

  private LocalWriteReplayer(EngineSql sql, Tables tables, RangeSet known, boolean hadCompany) {
    this.sql = sql;
    this.tables = tables;
    this.known = known;
    this.hadCompany = hadCompany;
  }

  /// @param former the database that was set aside
  /// @param held what the new one holds, which is all that peers do
  /// @param to of the new one
  public static Outcome writeAgain(
      Replica former, SortedMap<ActorId, ActorVersions> held, Transactions to) {
    boolean hadCompany =
        former.books().entrySet().stream()
            .anyMatch(
                book ->
                    !book.getKey().equals(former.actor())
                        && !held.getOrDefault(book.getKey(), ActorVersions.EMPTY)
                            .held()
                            .containsAll(book.getValue().held()));
    var writes =
        new LocalWriteReplayer(
            former.sql(),
            former.tables(),
            held.getOrDefault(former.actor(), ActorVersions.EMPTY).held(),
            hadCompany);
    var batch = new ArrayList<Write>();
    var done = new Outcome[] {new Outcome(0, 0, null)};
    writes.forEach(
        write -> {
          batch.add(write);
          if (batch.size() == BATCH) {
            done[0] = run(batch, to, done[0]);
            batch.clear();
          }
        });
    return run(batch, to, done[0]);
  }

  private static Outcome run(List<Write> batch, Transactions to, Outcome before) {
    List<Write> writes = List.copyOf(batch);
    try {
      to.run(
          session -> {
            session.leaveReferences(); // children may stand before their parents
            for (Write write : writes) {
              try (Statement statement = session.prepare(write.sql())) {
                for (int i = 0; i < write.values().size(); i++) {
                  SqlValues.bind(statement, i + 1, write.values().get(i));
                }
                statement.run();
              }
            }
            return true;
          });
      return new Outcome(before.written() + writes.size(), before.refused(), before.reason());
    } catch (SqliteException e) {
      if (writes.size() == 1) {
        return new Outcome(
            before.written(),
            before.refused() + 1,
            before.reason() == null ? e.message() : before.reason());
      }
      Outcome done = before;
      for (Write write : writes) {
        done = run(List.of(write), to, done);
      }
      return done;
    }
  }

  private void forEach(Consumer<Write> action) {
    for (ReplicatedTable table : tables.all()) {
      if (table.isPresent() && !Names.isInternal(table.name())) {
        forEach(table, action);
      }
    }
  }

  private void forEach(ReplicatedTable table, Consumer<Write> action) {
    var clock = new ClockRow();
    int keys = table.keys().size();
    try (Statement all = sql.connection().prepare(new TableSql(table).selectAll())) {
      while (all.step()) {
        clock.read(table, all, keys);
        var key = new LinkedHashMap<String, SqlValue>();
        for (int i = 0; i < keys; i++) {
          key.put(table.keys().get(i), SqlValues.read(all, i));
        }
        if (!clock.isAlive()) {
          if (isUnheard(clock.site(), clock.version())) {
            action.accept(delete(table, key, clock.causalLength()));
          }
          continue;
        }
        boolean isOurs = isOurs(clock);
        var row = new LinkedHashMap<String, SqlValue>();
        var written = new ArrayList<String>();
        for (int column = 0; column < table.columns().size(); column++) {
          PackedCells cells = clock.cells();
          boolean unheard =
              cells.isPresent(column) && isUnheard(cells.site(column), cells.version(column));
          if (table.hasColumn(column) && (isOurs || unheard)) {
            String name = table.columns().get(column);
            row.put(name, SqlValues.read(all, keys + ClockRow.COLUMNS + column));
            if (unheard) {
              written.add(name);
            }
          }
        }
        if (isOurs) {
          action.accept(insert(table, key, row, written));
        } else if (!row.isEmpty()) {
          action.accept(update(table, key, clock.causalLength(), row));
        }
      }
    }
  }

  private boolean isUnheard(long site, long version) {
    return site == OWN_SITE && !known.contains(version);
  }

  /// Whether the node has made the row. After a merge its clock names who has written most of it:
  /// then only a cell that was written once proves it.
  private boolean isOurs(ClockRow clock) {
    if (!isUnheard(clock.site(), clock.version())) {
      return false;
    }
    boolean proven = !hadCompany || clock.hasRecord();
    for (int column = 0; column < clock.cells().columns() && !proven; column++) {
      proven = clock.cells().columnVersion(column) == 1;
    }
    return proven;
  }

  private static Write delete(ReplicatedTable table, Map<String, SqlValue> key, long life) {
    var values = new ArrayList<SqlValue>();
    String where = where(table, key, life, values);
    return new Write("DELETE FROM " + Names.quoted(table.name()) + where, values);
  }

  private static Write update(
      ReplicatedTable table, Map<String, SqlValue> key, long life, Map<String, SqlValue> row) {
    var values = new ArrayList<>(row.values());
    String where = where(table, key, life, values);
    return new Write(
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
      Map<String, SqlValue> row,
      List<String> written) {
    var all = new LinkedHashMap<>(key);
    all.putAll(row); // how a key is spelled is a column of the same name
    return new Write(
        "INSERT INTO "
            + Names.quoted(table.name())
            + "("
            + names(all.keySet())
            + ") VALUES ("
            + all.keySet().stream().map(_ -> "?").collect(Collectors.joining(", "))
            + ") ON CONFLICT ("
            + names(key.keySet())
            + ") DO "
            + (written.isEmpty()
                ? "NOTHING"
                : "UPDATE SET "
                    + written.stream()
                        .map(name -> Names.quoted(name) + " = excluded." + Names.quoted(name))
                        .collect(Collectors.joining(", "))),
        List.copyOf(all.values()));
  }

  /// Of the row, unless it was deleted and made again since.
  private static String where(
      ReplicatedTable table, Map<String, SqlValue> key, long life, List<SqlValue> values) {
    values.addAll(key.values());
    values.addAll(key.values());
    values.add(SqlValue.of(life));
    return " WHERE "
        + key.keySet().stream()
            .map(name -> Names.quoted(name) + " = ?")
            .collect(Collectors.joining(" AND "))
        + " AND "
        + new TableSql(table).isOfLife();
  }

  private static String names(Iterable<String> names) {
    var list = new ArrayList<String>();
    names.forEach(name -> list.add(Names.quoted(name)));
    return String.join(", ", list);
  }
}
