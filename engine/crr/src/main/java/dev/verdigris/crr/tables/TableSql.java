package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generates the SQL that reads a replicated table and its clock table, and the fragments shared
/// with [TriggerSql], [MergeSql] and [AlterationSql].
///
/// The clock table has one row for every key ever seen, including deleted rows. Its columns are:
///
/// - The [normalized][KeyNormalization] key columns. They have no type or collation, so only
///   identical keys are equal.
/// - `cl`, the causal length. It is positive if the sentinel (the explicit change of the causal
///   length) has been received and negative if not. NULL stands for -1.
/// - `site` and `ver`, the writer of the sentinel. Cells share them unless `cells` overrides
///   them.
/// - `cells`; see [PackedCells].
public final class TableSql {
  // The names of the clock table's columns other than the key.
  static final String CL = "__vg_cl";
  static final String SITE = "__vg_site";
  static final String VER = "__vg_ver";
  static final String CELLS = "__vg_cells";

  /// The columns that [ClockRow#read] expects, alone and with the alias `c`.
  private static final String CLOCK_COLUMNS = String.join(", ", CL, SITE, VER, CELLS);

  static final String ALIASED_CLOCK_COLUMNS = "c." + String.join(", c.", CL, SITE, VER, CELLS);

  private final ReplicatedTable table;
  static final String CAUSAL_LENGTH = "abs(ifnull(" + CL + ", 1))";

  public TableSql(ReplicatedTable table) {
    this.table = table;
  }

  /// Returns a query for one key column of a table's tombstones.
  public static String selectDeletedKeys(String table, String keyColumn) {
    return "SELECT %s FROM %s WHERE %s %% 2 = 0"
        .formatted(quoted(keyColumn), quoted(Names.clockOf(table)), CAUSAL_LENGTH);
  }

  public String createClock() {
    return "CREATE TABLE "
        + quoted(table.clock())
        + "("
        + list(table.keys(), Names::quoted)
        + ", "
        + quoted(CL)
        + " INTEGER, "
        + quoted(SITE)
        + " INTEGER NOT NULL, "
        + quoted(VER)
        + " INTEGER NOT NULL, "
        + quoted(CELLS)
        + " BLOB, PRIMARY KEY ("
        + list(table.keys(), Names::quoted)
        + ")) WITHOUT ROWID";
  }

  String deleteShadowValuesOf(String key) {
    return "DELETE FROM __vg_attic WHERE tbl = " + table.id() + " AND key = vg_pack(" + key + ")";
  }

  /// Builds a multi-row insert into the clock table.
  ///
  /// @param first the index of the first key parameter
  /// @param clock maps a row's key parameters to its value list
  String insertOfClocks(int rows, int first, UnaryOperator<String> clock) {
    int keys = table.keys().size();
    return IntStream.range(0, rows)
        .map(row -> first + row * keys)
        .mapToObj(at -> "(" + clock.apply(parameters(at, at + keys - 1)) + ")")
        .collect(Collectors.joining(", ", "INSERT INTO " + quoted(table.clock()) + " VALUES ", ""));
  }

  String keyParameters() {
    return parameters(1, table.keys().size());
  }

  String afterKey() {
    return "?" + (table.keys().size() + 1);
  }

  // Selects cl, site, ver and cells for the bound key.

  public String selectClock() {
    return "SELECT " + CLOCK_COLUMNS + " FROM " + quoted(table.clock()) + " WHERE " + keyIsBound();
  }

  public String selectPresence() {
    return "SELECT 1 FROM " + quoted(table.name()) + " WHERE " + keyIsBound();
  }

  /// Selects expressions over the columns of the row with the bound key.
  public String selectOfRow(String results) {
    return "SELECT " + results + " FROM " + quoted(table.name()) + " WHERE " + keyIsBound();
  }

  public String deleteShadowValues() {
    return deleteShadowValuesOf(keyParameters());
  }

  /// Returns the condition that a cell has a clock. The clock table's alias is `c`.
  String cellIsPresent(int column) {
    return "vg_cell_col_version(" + cellArguments(Integer.toString(column)) + ") IS NOT NULL";
  }

  /// Returns the arguments of the functions that decode a cell's clock.
  String cellArguments(String column) {
    return column
        + ", "
        + table.columns().size()
        + ", "
        + table.initialColumns()
        + ", "
        + ALIASED_CLOCK_COLUMNS;
  }

  /// Selects a row's clock, as [#selectClock] does, followed by all its columns.
  public String selectRowAndClock() {
    return selectClockAndRow()
        + " WHERE "
        + and(key -> "c." + quoted(key) + " = ?" + (table.keys().indexOf(key) + 1));
  }

  /// Counts the live rows. This also works for an absent table.
  public String countRows() {
    return "SELECT count(*) FROM "
        + quoted(table.clock())
        + " WHERE "
        + CL
        + " IS NULL OR "
        + CL
        + " % 2 <> 0";
  }

  /// Selects the key, clock and columns of every row, including deleted ones. Absent columns come
  /// from shadow storage.
  public String selectAll() {
    return "SELECT " + keysOf("c") + ", " + selectClockAndRow().substring("SELECT ".length());
  }

  String selectLiveClocks() {
    return "SELECT 1 FROM %s c WHERE %s & 1".formatted(quoted(table.clock()), CAUSAL_LENGTH);
  }

  /// The parameters are a site and a version.
  String selectTombstonesOfVersion() {
    return "SELECT 1 FROM %s c WHERE NOT %s & 1 AND %s = ?1 AND %s = ?2"
        .formatted(quoted(table.clock()), CAUSAL_LENGTH, quoted(SITE), quoted(VER));
  }

  /// Selects the live rows with their visible columns, and with some absent ones under their names.
  ///
  /// @param keyNames the names for the key columns of an absent table
  public String selectWithShadowColumns(List<String> keyNames, List<Integer> absentColumns) {
    var results = new ArrayList<String>();
    if (table.isPresent()) {
      results.add("t.*");
    } else {
      for (int i = 0; i < keyNames.size(); i++) {
        results.add("c." + quoted(table.keys().get(i)) + " AS " + quoted(keyNames.get(i)));
      }
    }
    absentColumns.forEach(id -> results.add(value(id) + " AS " + quoted(table.columns().get(id))));
    String exists =
        table.isPresent()
            ? "t." + quoted(table.keys().getFirst()) + " IS NOT NULL"
            : CAUSAL_LENGTH + " & 1";
    return "SELECT " + String.join(", ", results) + fromClockAndRow() + " WHERE " + exists;
  }

  /// Selects the key, cl, site, ver and cells in key order. The last parameter is the row limit.
  ///
  /// @param after whether to start after a key, which is bound to the first parameters
  public String selectClocks(boolean after) {
    String keys = list(table.keys(), Names::quoted);
    int count = after ? table.keys().size() : 0;
    return "SELECT "
        + keys
        + ", "
        + CLOCK_COLUMNS
        + " FROM "
        + quoted(table.clock())
        + (after ? " WHERE (" + keys + ") > (" + keyParameters() + ")" : "")
        + " ORDER BY "
        + keys
        + " LIMIT ?"
        + (count + 1);
  }

  /// Returns a row if the clock of the bound key satisfies the condition.
  public String selectIf(String condition) {
    return "SELECT 1 FROM "
        + quoted(table.clock())
        + " WHERE "
        + keyIsBound()
        + " AND ("
        + condition
        + "\n)";
  }

  /// Deletes a clock if it is unchanged. The key parameters are followed by cl, site and ver.
  public String deleteClock() {
    int next = table.keys().size() + 1;
    return "DELETE FROM "
        + quoted(table.clock())
        + " WHERE "
        + keyIsBound()
        + " AND "
        + CL
        + " = ?"
        + next
        + " AND "
        + SITE
        + " = ?"
        + (next + 1)
        + " AND "
        + VER
        + " = ?"
        + (next + 2);
  }

  /// Raises a row to the initial causal length if a local version has reinserted it with a lower one.
  /// The parameters are the key and that version.
  public String raiseReinsertedClock() {
    return "UPDATE %1$s SET %2$s = %3$d WHERE %4$s AND %2$s BETWEEN 3 AND %3$d - 1 AND %2$s & 1 AND %5$s = 0 AND %6$s = %7$s"
        .formatted(
            quoted(table.clock()),
            CL,
            table.initialCausalLength(),
            keyIsBound(),
            SITE,
            VER,
            afterKey());
  }

  /// Selects the key and clock of every row, including deleted ones, and its [presence][HiddenRows#presence].
  public String selectClocksWithRows() {
    return "SELECT "
        + keysOf("c")
        + ", "
        + ALIASED_CLOCK_COLUMNS
        + ", "
        + (table.isPresent()
            ? HiddenRows.presence(
                table,
                "EXISTS(SELECT 1 FROM "
                    + quoted(table.name())
                    + " t WHERE "
                    + rowMatchesClock()
                    + ")")
            : "0")
        + " FROM "
        + quoted(table.clock())
        + " c";
  }

  public String selectRowsWithoutClock() {
    return "SELECT "
        + keysOf("t")
        + " FROM "
        + quoted(table.name())
        + " t WHERE NOT EXISTS("
        + selectClockOfRow()
        + ")";
  }

  /// Returns a subquery for the clock `c` of the row `t`. It ends with its `WHERE` clause.
  String selectClockOfRow() {
    return "SELECT 1 FROM "
        + quoted(table.clock())
        + " c WHERE "
        + and(key -> "c." + quoted(key) + " = " + table.normalizedKeySql(key, "+t." + quoted(key)));
  }

  private String selectClockAndRow() {
    return "SELECT "
        + ALIASED_CLOCK_COLUMNS
        + IntStream.range(0, table.columns().size())
            .mapToObj(i -> ", " + value(i))
            .collect(Collectors.joining())
        + fromClockAndRow();
  }

  /// Returns an expression for a cell's written value. The aliases are `c` for the clock table and
  /// `t` for the table.
  String value(int column) {
    String visible = "t." + quoted(table.columns().get(column));
    if (table.hasColumn(column) && !table.isAltered(column)) {
      return visible;
    }
    String shadowCondition =
        "tbl = " + table.id() + " AND key = vg_pack(" + keysOf("c") + ") AND col = " + column;
    return table.hasColumn(column)
        ? shadowValueOr(visible, shadowCondition)
        : "(SELECT value FROM __vg_attic WHERE " + shadowCondition + ")";
  }

  /// Returns an expression for the shadow value, which may be NULL, or the visible value if there
  /// is none.
  static String shadowValueOr(String visible, String shadowCondition) {
    return "(SELECT value FROM __vg_attic WHERE "
        + shadowCondition
        + " UNION ALL SELECT "
        + visible
        + " LIMIT 1)";
  }

  /// Like [#value], but for any column by name, including key columns.
  public String writtenValue(String name) {
    int column = table.columns().indexOf(name);
    return column < 0 || !table.hasColumn(column) ? "t." + quoted(name) : value(column);
  }

  public String fromClockAndRow() {
    String from = " FROM " + quoted(table.clock()) + " c";
    return table.isPresent()
        ? from + " LEFT JOIN " + quoted(table.name()) + " t ON " + rowMatchesClock()
        : from;
  }

  /// Lists the key columns of the table or clock table with this alias.
  String keysOf(String alias) {
    return list(table.keys(), key -> alias + "." + quoted(key));
  }

  String rowMatchesClock() {
    return and(key -> "t." + quoted(key) + " = c." + quoted(key));
  }

  String keyIsBound() {
    return and(key -> quoted(key) + " = ?" + (table.keys().indexOf(key) + 1));
  }

  String and(Function<String, String> condition) {
    return table.keys().stream().map(condition).collect(Collectors.joining(" AND "));
  }

  static String list(List<String> names, Function<String, String> format) {
    return names.stream().map(format).collect(Collectors.joining(", "));
  }

  static String parameters(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(i -> "?" + i)
        .collect(Collectors.joining(", "));
  }
}
