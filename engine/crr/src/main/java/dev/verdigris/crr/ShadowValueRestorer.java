package dev.verdigris.crr;

import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.merge.TableRows;
import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.AlterationSql;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowExpressions;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Moves values from shadow storage into tables whose triggers have been dropped. The values need
/// no merging, because each already corresponds to its clock. A value that its column would convert
/// also stays in shadow storage.
final class ShadowValueRestorer {
  private final EngineSql sql;
  private final Sites sites;
  private final Conflicts conflicts;

  ShadowValueRestorer(EngineSql sql, Sites sites, Conflicts conflicts) {
    this.sql = sql;
    this.sites = sites;
    this.conflicts = conflicts;
    for (Affinity affinity : Affinity.values()) {
      sql.connection()
          .createFunction(
              affinity.function(),
              1,
              Set.of(FunctionFlag.DETERMINISTIC),
              (arguments, result) -> result.setLong(affinity.alters(value(arguments)) ? 1 : 0));
    }
  }

  /// Returns the argument. A BLOB, which no affinity converts, is returned as NULL.
  private static SqlValue value(Arguments arguments) {
    return switch (arguments.type(0)) {
      case INTEGER -> SqlValue.of(arguments.longAt(0));
      case FLOAT -> SqlValue.of(arguments.doubleAt(0));
      case TEXT -> new SqlValue.Text(Objects.requireNonNull(arguments.textUtf8At(0)));
      case NULL, BLOB -> SqlValue.NULL;
    };
  }

  /// Restores the cells that have clocks in a column that is present again.
  ///
  /// @return the rows in which an expression fails on the value. They are marked as hidden, so that
  ///     the value stays in shadow storage, and the caller must [#hide] them
  List<PackedKey> restore(ReplicatedTable table, int column) {
    var failed = new ArrayList<PackedKey>();
    var rows = new TableRows(sql, sites, table);
    try (Statement values =
        sql.connection().prepare("SELECT key, value FROM __vg_attic WHERE tbl = ?1 AND col = ?2")) {
      values.bindLong(1, table.id()).bindLong(2, column);
      while (values.step()) {
        var key = new PackedKey(values.requireBlob(0));
        SqlValue value = SqlValues.read(values, 1);
        write(
            table,
            key,
            () -> {
              if (!rows.restoreCell(key, column, value)) {
                failed.add(key);
              }
            });
      }
    }
    failed.forEach(key -> HiddenRows.mark(sql, table, key));
    dropOriginals(table, table.name(), column, table.storages().get(column));
    return failed;
  }

  /// Hides and lists rows, which the end of the schema change inserts again if it can.
  void hide(ReplicatedTable table, Collection<PackedKey> keys) {
    conflicts.create();
    keys.forEach(new TableRows(sql, sites, table)::hide);
  }

  /// Prepares for a change of a column's type: keeps in shadow storage exactly the values that the
  /// new type would convert.
  void retype(ReplicatedTable table, int column, Storage next) {
    if (table.isAltered(column) || !table.storages().get(column).equals(next)) {
      sql.connection().exec(new AlterationSql(table).saveOriginals(column, next));
      if (next.isRequired() && sql.connection().changes() > 0) {
        DatabaseFormat.Feature.SHADOW_NULLS.markUsed(sql);
      }
      dropOriginals(table, Alterations.REBUILT, column, next);
    }
  }

  /// @param holder the table that has the rows now
  private void dropOriginals(ReplicatedTable table, String holder, int column, Storage next) {
    boolean isInput = RowExpressions.of(sql, holder).inputs().contains(table.columns().get(column));
    sql.connection()
        .exec(
            new AlterationSql(table).dropOriginals(column, next)
                + conflicts.excludeSql(
                    isInput ? Conflict.Kind.EXPRESSION : Conflict.Kind.UNIQUE,
                    table.name(),
                    "key"));
    // A row whose conflict is in another column has no placeholder in this one.
    for (Conflict conflict : conflicts.ofTable(Conflict.Kind.UNIQUE, table.name())) {
      PackedKey key = conflict.row().key();
      KeyBinder.bind(sql.get(new AlterationSql(table).dropShownOriginal(column, next, holder)), key)
          .bindBlob(table.keys().size() + 1, key.bytes())
          .run();
    }
  }

  /// Copies the rows that a rebuilt table lacks because they need placeholders in it. Their
  /// conflicting values go to shadow storage, and the conflicts are listed under that table's name.
  ///
  /// @param tableColumns the columns of the rebuilt table, which has the same key
  void copyConflictingRows(ReplicatedTable table, String other, TableColumns tableColumns) {
    insertRows(table, new AlterationSql(table).selectMissing(other), other, tableColumns);
  }

  /// Runs a statement that the rows of a table prevent: removes the rows, and inserts them again
  /// afterwards, with placeholders where they need them.
  void reinsertRowsAfter(ReplicatedTable table, String statement) {
    Connection connection = sql.connection();
    connection.exec(
        "CREATE TABLE "
            + Alterations.REBUILT
            + " AS "
            + new TableSql(table).selectAll()
            + " WHERE t."
            + Names.quoted(table.keys().getFirst())
            + " IS NOT NULL");
    connection.exec("DELETE FROM " + Names.quoted(table.name()));
    connection.exec(statement);
    insertRows(
        table,
        "SELECT * FROM " + Alterations.REBUILT,
        table.name(),
        TableColumns.of(sql, table.name()));
    connection.exec("DROP TABLE " + Alterations.REBUILT);
    table.altered().stream()
        .forEach(
            column -> dropOriginals(table, table.name(), column, table.storages().get(column)));
  }

  /// @param select returns rows in the form of [TableSql#selectAll]
  private void insertRows(
      ReplicatedTable table, String select, String other, TableColumns tableColumns) {
    var columns = new ArrayList<>(table.columns());
    tableColumns.columns().stream()
        .filter(column -> !columns.contains(column))
        .forEach(columns::add);
    var absent = new BitSet();
    var altered = new BitSet();
    for (int column = 0; column < columns.size(); column++) {
      boolean isPresent = tableColumns.columns().contains(columns.get(column));
      absent.set(column, !isPresent);
      altered.set(column, isPresent);
    }
    var rows =
        new TableRows(
            sql,
            sites,
            new ReplicatedTable(
                table.id(),
                other,
                tableColumns.keys(),
                tableColumns.normalizations(),
                tableColumns.keyAffinities(),
                columns,
                columns.stream().map(tableColumns::storage).toList(),
                table.initialColumns(),
                true,
                absent,
                altered,
                table.initialCausalLength()));
    int keys = table.keys().size();
    var clock = new ClockRow();
    try (Statement all = sql.connection().prepare(select)) {
      while (all.step()) {
        clock.read(table, all, keys);
        rows.insertWithoutClock(
            PackedKey.pack(SqlValues.read(all, 0, keys)),
            clock.cells(),
            column -> SqlValues.read(all, keys + ClockRow.COLUMNS + column));
      }
    }
  }

  /// Restores the rows of an absent table, and fills its new clock table from the old one.
  ///
  /// @param to the present table, whose columns may be in a different order
  void restore(ReplicatedTable from, ReplicatedTable to) {
    int[] columns = to.columns().stream().mapToInt(from.columns()::indexOf).toArray();
    int keys = from.keys().size();
    var clock = new ClockRow();
    var before = new TableRows(sql, sites, from);
    var after = new TableRows(sql, sites, to);
    try (Statement all = sql.connection().prepare(new TableSql(from).selectAll())) {
      while (all.step()) {
        PackedKey key = PackedKey.pack(SqlValues.read(all, 0, keys));
        clock.read(from, all, keys);
        before.remove(key);
        write(
            to,
            key,
            () ->
                after.copyRow(
                    key,
                    clock,
                    columns,
                    column -> SqlValues.read(all, keys + ClockRow.COLUMNS + column)));
      }
    }
  }

  private static void write(ReplicatedTable table, PackedKey key, Runnable write) {
    try {
      write.run();
    } catch (SqliteException e) {
      if (!e.isConstraint() && e.code() != ResultCode.MISMATCH) {
        throw e;
      }
      throw new AlterationException(
          "peers have written values that table '"
              + table.name()
              + "' does not accept, in the row with key "
              + Keys.values(key)
              + ": "
              + e.message());
    }
  }
}
