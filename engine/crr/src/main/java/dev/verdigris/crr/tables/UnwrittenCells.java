package dev.verdigris.crr.tables;

/// Generates the statements that set the cells of a column that no node has written.
public final class UnwrittenCells {
  /// The rows in which cells are set.
  public enum Scope {
    ALL_ROWS,
    /// The rows that this node has inserted, or of which it has written most cells.
    OWN_ROWS
  }

  private UnwrittenCells() {}

  /// Sets the cells that have no clock.
  ///
  /// @param value an expression, which is evaluated for each row
  public static String fill(ReplicatedTable table, int column, String value, Scope scope) {
    String inScope = scope == Scope.OWN_ROWS ? " AND c." + TableSql.SITE + " = " + Sites.OWN : "";
    return update(
        table, column, value, "NOT (" + new TableSql(table).cellIsPresent(column) + ")" + inScope);
  }

  /// Sets the cells that show 0 or `''` because they have no clock or their written value is NULL.
  public static String refresh(ReplicatedTable table, int column, String value) {
    var tableSql = new TableSql(table);
    String isMissing =
        "(NOT (" + tableSql.cellIsPresent(column) + ") OR " + tableSql.value(column) + " IS NULL)";
    return update(table, column, value, isMissing)
        + " AND "
        + Names.quoted(table.columns().get(column))
        + " IN (0, '')";
  }

  private static String update(ReplicatedTable table, int column, String value, String condition) {
    return "UPDATE "
        + Names.quoted(table.name())
        + " AS t SET "
        + Names.quoted(table.columns().get(column))
        + " = "
        + value
        + " WHERE EXISTS ("
        + new TableSql(table).selectClockOfRow()
        + " AND "
        + condition
        + ")";
  }
}
