package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;
import static dev.verdigris.crr.tables.TableSql.parameters;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generates the SQL that compares a table with its clocks, by key range or by key.
///
/// The parameters of a range are the values of its lower bound, if it has one, followed by those of
/// its upper bound. A table orders its keys by their collations, which is the order of the
/// normalized keys in the clock table.
public final class RangeSql {
  private final ReplicatedTable table;
  private final TableSql tableSql;

  public RangeSql(ReplicatedTable table) {
    this.table = table;
    this.tableSql = new TableSql(table);
  }

  /// Selects in key order: the key, the [presence][HiddenRows#presence] of the row, the clock, the written
  /// values, and the values that the table shows in its altered columns.
  public String selectRange(boolean hasAfter, boolean hasUntil) {
    return select()
        + " WHERE "
        + inRange("c", hasAfter, hasUntil)
        + " ORDER BY "
        + tableSql.keysOf("c");
  }

  /// Selects the columns of [#selectRange] for the bound key, if it has a clock.
  public String selectKey() {
    return select() + " WHERE (" + tableSql.keysOf("c") + ") = (" + tableSql.keyParameters() + ")";
  }

  /// Counts the rows of a present table.
  public String countRows(boolean hasAfter, boolean hasUntil) {
    return "SELECT count(*) FROM "
        + quoted(table.name())
        + " t WHERE "
        + inRange("t", hasAfter, hasUntil);
  }

  /// Selects the keys of the rows of a present table that have no clock.
  public String selectRowsWithoutClock(boolean hasAfter, boolean hasUntil) {
    return tableSql.selectRowsWithoutClock() + " AND " + inRange("t", hasAfter, hasUntil);
  }

  /// Returns a row if a present table has a row with the bound key, and that row has no clock.
  public String selectRowWithoutClock() {
    return tableSql.selectRowsWithoutClock()
        + " AND ("
        + tableSql.keysOf("t")
        + ") = ("
        + tableSql.keyParameters()
        + ")";
  }

  /// Deletes the clock of the bound key.
  public String deleteClock() {
    return "DELETE FROM " + quoted(table.clock()) + " WHERE " + tableSql.keyIsBound();
  }

  /// Replaces the cell clocks of the bound key with the next parameter.
  public String updateCells() {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + TableSql.CELLS
        + " = "
        + tableSql.afterKey()
        + " WHERE "
        + tableSql.keyIsBound();
  }

  private String select() {
    return "SELECT "
        + tableSql.keysOf("c")
        + (table.isPresent()
            ? ", "
                + HiddenRows.presence(
                    table, "t." + quoted(table.keys().getFirst()) + " IS NOT NULL")
            : ", 0")
        + ", "
        + TableSql.ALIASED_CLOCK_COLUMNS
        + IntStream.range(0, table.columns().size())
            .mapToObj(column -> ", " + tableSql.value(column))
            .collect(Collectors.joining())
        + table.altered().stream()
            .mapToObj(column ->
                table.isPresent() ? ", t." + quoted(table.columns().get(column)) : ", NULL")
            .collect(Collectors.joining())
        + tableSql.fromClockAndRow();
  }

  private String inRange(String alias, boolean hasAfter, boolean hasUntil) {
    int count = table.keys().size();
    int before = hasAfter ? count : 0;
    return (hasAfter ? "(" + tableSql.keysOf(alias) + ") > (" + parameters(1, count) + ")" : "1")
        + (hasUntil
            ? " AND ("
                + tableSql.keysOf(alias)
                + ") <= ("
                + parameters(before + 1, before + count)
                + ")"
            : "");
  }
}
