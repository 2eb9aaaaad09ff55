package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;
import static dev.verdigris.crr.tables.TableSql.CELLS;
import static dev.verdigris.crr.tables.TableSql.CL;
import static dev.verdigris.crr.tables.TableSql.SITE;
import static dev.verdigris.crr.tables.TableSql.VER;
import static dev.verdigris.crr.tables.TableSql.list;
import static dev.verdigris.crr.tables.TableSql.parameters;
import static dev.verdigris.crr.tables.TableSql.shadowValueOr;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Generates the statements that write merged changes to a replicated table, its clock table and
/// shadow storage. Unless noted, the first parameters of a statement are the key values, in key
/// order.
public final class MergeSql {
  private final ReplicatedTable table;
  private final TableSql tableSql;

  public MergeSql(ReplicatedTable table) {
    this.table = table;
    this.tableSql = new TableSql(table);
  }

  /// Inserts a clock unless one exists. The key parameters are followed by cl, site, ver and cells.
  public String insertClock() {
    return "INSERT INTO "
        + quoted(table.clock())
        + " VALUES ("
        + parameters(1, table.keys().size() + 4)
        + ") ON CONFLICT DO NOTHING";
  }

  /// Inserts the clocks of new rows in which every column was written, and fails if any has a
  /// clock. `?1` is the site, `?2` the version and `?3` the stored causal length. The keys follow.
  public String insertClocks(int rows) {
    return tableSql.insertOfClocks(rows, 4, key -> key + ", ?3, ?1, ?2, NULL");
  }

  /// The key parameters are followed by cl, site, ver and cells.
  public String updateClock() {
    int next = table.keys().size() + 1;
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CL
        + " = ?"
        + next
        + ", "
        + SITE
        + " = ?"
        + (next + 1)
        + ", "
        + VER
        + " = ?"
        + (next + 2)
        + ", "
        + CELLS
        + " = ?"
        + (next + 3)
        + " WHERE "
        + tableSql.keyIsBound();
  }

  /// Inserts a row with the given columns.
  ///
  /// @param implicitDefaults the values of the remaining columns
  /// @param orFail see [dev.verdigris.crr.merge.MergedRowWriter]
  public String insertRow(
      BitSet columns, Map<String, ImplicitDefault> implicitDefaults, boolean orFail) {
    // For a normalized key column, the original key text replaces the normalized value.
    var values = new LinkedHashMap<String, String>();
    table.keys().forEach(key -> values.put(key, "?" + (table.keys().indexOf(key) + 1)));
    int next = table.keys().size();
    for (int column = columns.nextSetBit(0); column >= 0; column = columns.nextSetBit(column + 1)) {
      values.put(table.columns().get(column), "?" + ++next);
    }
    for (String column : table.presentColumns()) {
      ImplicitDefault value = implicitDefaults.get(column);
      if (value != null && !value.isDefault()) {
        values.putIfAbsent(column, value.value());
      }
    }
    return (orFail ? "INSERT OR FAIL INTO " : "INSERT INTO ")
        + quoted(table.name())
        + "("
        + list(List.copyOf(values.keySet()), Names::quoted)
        + ") VALUES ("
        + String.join(", ", values.values())
        + ")";
  }

  /// Updates the given columns of a row.
  ///
  /// @param orFail see [dev.verdigris.crr.merge.MergedRowWriter]
  public String updateRow(BitSet columns, boolean orFail) {
    var next = new int[] {table.keys().size()};
    return (orFail ? "UPDATE OR FAIL " : "UPDATE ")
        + quoted(table.name())
        + " SET "
        + columns.stream()
            .mapToObj(column -> quoted(table.columns().get(column)) + " = ?" + ++next[0])
            .collect(Collectors.joining(", "))
        + " WHERE "
        + tableSql.keyIsBound();
  }

  /// Deletes a row.
  ///
  /// @param hasDeleteGuard whether the table has the trigger from [TriggerSql#createDeleteGuard]
  public String deleteRow(boolean hasDeleteGuard) {
    return "DELETE FROM "
        + quoted(table.name())
        + " WHERE "
        + tableSql.keyIsBound()
        + (hasDeleteGuard
            ? " AND vg_let_go(" + table.id() + ", " + tableSql.keyParameters() + ")"
            : "");
  }

  public String selectValue(int column) {
    if (!table.hasColumn(column)) {
      return "SELECT value FROM __vg_attic WHERE " + shadowKeyIsBound() + " AND col = " + column;
    }
    String visible = tableSql.selectOfRow(quoted(table.columns().get(column)));
    return table.isAltered(column) // a hidden row has only the shadow value
        ? "SELECT "
            + shadowValueOr("(" + visible + ")", shadowKeyIsBound() + " AND col = " + column)
        : visible;
  }

  /// Stores a shadow value. The key parameters are followed by the column ID and the value.
  public String putShadowValue() {
    return "INSERT OR REPLACE" + intoShadowStorage();
  }

  /// Like [#putShadowValue], but keeps an existing shadow value.
  public String putShadowValueIfAbsent() {
    return "INSERT OR IGNORE" + intoShadowStorage();
  }

  private String intoShadowStorage() {
    int keys = table.keys().size();
    return " INTO __vg_attic VALUES ("
        + table.id()
        + ", vg_pack("
        + parameters(1, keys)
        + "), "
        + parameters(keys + 1, keys + 2)
        + ")";
  }

  /// The key parameters are followed by the column ID.
  public String deleteShadowValue() {
    return tableSql.deleteShadowValues() + " AND col = " + tableSql.afterKey();
  }

  private String shadowKeyIsBound() {
    return "tbl = " + table.id() + " AND key = vg_pack(" + parameters(1, table.keys().size()) + ")";
  }
}
