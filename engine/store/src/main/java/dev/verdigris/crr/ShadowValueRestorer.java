package dev.verdigris.crr;

import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.merge.TableRows;
import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.TableShape;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Objects;
import java.util.Set;

/// Brings values out of the attic into tables whose triggers are not there. Each is merged already:
/// it is the one that its clock tells of. What a column would alter stays in the attic as well.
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

  /// The argument; a BLOB, which nothing alters, as NULL.
  private static SqlValue value(Arguments arguments) {
    return switch (arguments.type(0)) {
      case INTEGER -> SqlValue.of(arguments.longAt(0));
      case FLOAT -> SqlValue.of(arguments.doubleAt(0));
      case TEXT -> new SqlValue.Text(Objects.requireNonNull(arguments.textUtf8At(0)));
      case NULL, BLOB -> SqlValue.NULL;
    };
  }

  /// Fills a column that is present again, where its cells have clocks.
  void bringBack(ReplicatedTable table, int column) {
    var rows = new TableRows(sql, sites, table);
    try (Statement values =
        sql.connection().prepare("SELECT key, value FROM __vg_attic WHERE tbl = ?1 AND col = ?2")) {
      values.bindLong(1, table.id()).bindLong(2, column);
      while (values.step()) {
        var key = new PackedKey(Objects.requireNonNull(values.columnBlob(0)));
        SqlValue value = SqlValues.read(values, 1);
        write(table, key, () -> rows.fill(key, column, value));
      }
    }
    dropOriginals(table, column, table.storages().get(column));
  }

  /// Before a column stores values otherwise: keeps what that would alter, and no more.
  void retype(ReplicatedTable table, int column, Storage next) {
    if (table.isAltered(column) || !table.storages().get(column).equals(next)) {
      sql.connection().exec(new TableSql(table).keepOriginals(column, next));
      if (next.isRequired() && sql.connection().changes() > 0) {
        Layout.noteNulls(sql);
      }
      dropOriginals(table, column, next);
    }
  }

  private void dropOriginals(ReplicatedTable table, int column, Storage next) {
    sql.connection()
        .exec(
            new TableSql(table).dropOriginals(column, next)
                + conflicts.unlessUnique(table.name(), "key"));
  }

  /// Copies the rows that another table lacks since its unique keys did not let it have them.
  /// What cannot be shown there is in the attic, and they are listed under its name.
  ///
  /// @param shape of the other table, which has the same key
  void copyOthers(ReplicatedTable table, String other, TableShape shape) {
    var columns = new ArrayList<>(table.columns());
    shape.columns().stream().filter(column -> !columns.contains(column)).forEach(columns::add);
    var absent = new BitSet();
    var altered = new BitSet();
    for (int column = 0; column < columns.size(); column++) {
      boolean isThere = shape.columns().contains(columns.get(column));
      absent.set(column, !isThere);
      altered.set(column, isThere);
    }
    var rows =
        new TableRows(
            sql,
            sites,
            new ReplicatedTable(
                table.id(),
                other,
                shape.keys(),
                shape.forms(),
                shape.keyAffinities(),
                columns,
                columns.stream().map(shape::storage).toList(),
                table.originals(),
                true,
                absent,
                altered,
                table.firstLife()));
    int keys = table.keys().size();
    var clock = new ClockRow();
    try (Statement all = sql.connection().prepare(new TableSql(table).selectMissing(other))) {
      while (all.step()) {
        var key = new ArrayList<SqlValue>();
        for (int i = 0; i < keys; i++) {
          key.add(SqlValues.read(all, i));
        }
        clock.read(table, all, keys);
        rows.place(
            PackedKey.pack(key),
            clock.cells(),
            column -> SqlValues.read(all, keys + ClockRow.COLUMNS + column));
      }
    }
  }

  /// Fills a table and its new clock table from its old one.
  ///
  /// @param to the table as it is now, with the columns in another order
  void bringBack(ReplicatedTable from, ReplicatedTable to) {
    int[] columns = to.columns().stream().mapToInt(from.columns()::indexOf).toArray();
    int keys = from.keys().size();
    var clock = new ClockRow();
    var before = new TableRows(sql, sites, from);
    var after = new TableRows(sql, sites, to);
    try (Statement all = sql.connection().prepare(new TableSql(from).selectAll())) {
      while (all.step()) {
        var values = new ArrayList<SqlValue>();
        for (int i = 0; i < keys; i++) {
          values.add(SqlValues.read(all, i));
        }
        PackedKey key = PackedKey.pack(values);
        clock.read(from, all, keys);
        before.remove(key);
        write(
            to,
            key,
            () ->
                after.takeOver(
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
      throw new Unalterable(
          "peers have written values that table '"
              + table.name()
              + "' does not allow, in the row with key "
              + Keys.values(key)
              + ": "
              + e.message());
    }
  }
}
