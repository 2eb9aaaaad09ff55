package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;

import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
/// - `cl`, the causal length. It is positive if the row record (the explicit change of the causal
///   length) has been received and negative if not. NULL stands for -1.
/// - `site` and `ver`, the writer of the row record. Cells share them unless `cells` overrides them.
/// - `cells`; see [PackedCells].
public final class TableSql {
  /// The number of change mask bits in one function argument, which is a signed 64-bit integer.
  public static final int MASK_BITS = 62;

  /// SQLite's limit on the number of function arguments.
  private static final int ARGUMENTS_MAX = 127;

  // The names of the clock table's columns other than the key.
  private static final String CL = "__vg_cl";
  private static final String SITE = "__vg_site";
  private static final String VER = "__vg_ver";
  private static final String CELLS = "__vg_cells";

  private final ReplicatedTable table;

  public TableSql(ReplicatedTable table) {
    this.table = table;
  }

  /// Returns the maximum number of key columns. The [rekey trigger][#rekeyTrigger] passes the old
  /// key, the new key, two other values and the change masks to one function.
  ///
  /// @param columns the number of columns that have cells
  public static int keyColumnsMax(int columns) {
    return (ARGUMENTS_MAX - 2 - Math.ceilDiv(columns, MASK_BITS)) / 2;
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

  public List<String> createTriggers() {
    return List.of(insertTrigger(), updateTrigger(), rekeyTrigger(), deleteTrigger());
  }

  /// Creates the trigger that, during a merge, allows only the deletions made by
  /// [MergeSql#deleteRow].
  String createDeleteGuard() {
    return "CREATE TRIGGER "
        + quoted(Names.deleteGuardOf(table.name()))
        + " BEFORE DELETE ON "
        + quoted(table.name())
        + " WHEN "
        + captureCall(Names.DELETE_GUARD, row("OLD"))
        + " BEGIN SELECT RAISE(IGNORE); END";
  }

  /// Column versions restart when a row is reinserted. `cells` must be set if columns were added
  /// later, because their default is to have no clock.
  private String insertTrigger() {
    return trigger(
        0,
        "INSERT",
        captureCall(Names.INSERTED, row("NEW")),
        clockOfInserted(row("+NEW"), "vg_version()") + ";");
  }

  private String clockOfInserted(String key, String version) {
    return "INSERT INTO "
        + quoted(table.clock())
        + " VALUES ("
        + insertedClock(key, version)
        + ")"
        + ON_CONFLICT_REINSERT;
  }

  private String insertedClock(String key, String version) {
    return key + ", " + initialStoredLength() + ", 0, " + version + ", " + insertedCells();
  }

  /// Returns the stored causal length of a row with no previous clock. A row that has cells needs no
  /// row record, since the cells imply its causal length.
  private String initialStoredLength() {
    long causalLength = table.initialCausalLength();
    return table.presentColumns().isEmpty()
        ? Long.toString(causalLength)
        : causalLength == 1 ? "NULL" : Long.toString(-causalLength);
  }

  private static final String CAUSAL_LENGTH = "abs(ifnull(" + CL + ", 1))";

  /// The causal length after an insert: plus 1 for a deleted row, and plus 2 for a live row, which
  /// was replaced without firing the delete trigger.
  private static final String LENGTH_AFTER_INSERT =
      CAUSAL_LENGTH + " + 1 + (" + CAUSAL_LENGTH + " & 1)";

  private static final String ON_CONFLICT_REINSERT =
      " ON CONFLICT DO UPDATE SET "
          + CL
          + " = "
          + LENGTH_AFTER_INSERT
          + ", "
          + SITE
          + " = 0, "
          + VER
          + " = excluded."
          + VER
          + ", "
          + CELLS
          + " = excluded."
          + CELLS;

  /// The causal length after deleting a live row. The common case avoids a function call.
  private static final String LENGTH_AFTER_DELETE =
      "CASE WHEN " + CL + " IS NULL THEN 2 ELSE abs(" + CL + ") + 1 END";

  private String insertedCells() {
    byte[] cells = PackedCells.allWrittenOnce(table);
    return cells == null ? "NULL" : "x'" + HexFormat.of().formatHex(cells) + "'";
  }

  private String updateTrigger() {
    return trigger(
        1,
        "UPDATE",
        captureCall(Names.CHANGED, keyChanged() + ", " + row("NEW") + masks()),
        clockOfUpdated(keyIs("+NEW")) + ";" + dropOriginals());
  }

  private String clockOfUpdated(String keyIs) {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CELLS
        + " = vg_bump("
        + table.id()
        + ", "
        + SITE
        + ", "
        + VER
        + ", "
        + CELLS
        + ") WHERE "
        + keyIs;
  }

  /// Deletes the old key, inserts the new one, and moves the cells, counting one more write to each.
  /// The trigger fires only if a statement assigns to the key, under any alias, so that other
  /// updates do not pay for the check.
  private String rekeyTrigger() {
    return trigger(
        2,
        "UPDATE OF " + list(table.keys(), Names::quoted) + ROWID_NAMES,
        captureCall(Names.REKEYED, keyChanged() + ", " + row("OLD") + ", " + row("NEW") + masks()),
        clockOfOldKey(keyIs("+OLD"), "vg_version()")
            + "; "
            + clockOfNewKey(row("+NEW"), "vg_version()")
            + ";"
            + (table.usesShadowStorage()
                ? " "
                    + deleteShadowValuesOf(row("+NEW"))
                    + "; "
                    + moveShadowValues(row("+OLD"), row("+NEW"))
                    + ";"
                : "")
            + dropOriginals());
  }

  /// Removes the shadow values of the updated columns, since the table now has their current values.
  private String dropOriginals() {
    return table.hasAltered() ? " " + deleteOverwrittenShadowValues(row("+NEW")) + ";" : "";
  }

  private String deleteOverwrittenShadowValues(String key) {
    return deleteShadowValuesOf(key) + " AND vg_wrote(col)";
  }

  private String clockOfOldKey(String keyIs, String version) {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CL
        + " = "
        + LENGTH_AFTER_DELETE
        + ", "
        + SITE
        + " = 0, "
        + VER
        + " = "
        + version
        + ", "
        + CELLS
        + " = vg_take("
        + SITE
        + ", "
        + VER
        + ", "
        + CELLS
        + ") WHERE "
        + keyIs;
  }

  private String clockOfNewKey(String key, String version) {
    return "INSERT INTO "
        + quoted(table.clock())
        + " VALUES ("
        + key
        + ", "
        + table.initialCausalLength()
        + ", 0, "
        + version
        + ", vg_moved("
        + table.id()
        + "))"
        + ON_CONFLICT_REINSERT;
  }

  /// The aliases by which a statement can refer to a rowid key.
  private static final String ROWID_NAMES = ", rowid, oid, _rowid_";

  /// Moves a row's shadow values to its new key.
  private String moveShadowValues(String oldKey, String newKey) {
    return "UPDATE __vg_attic SET key = vg_pack("
        + newKey
        + ") WHERE tbl = "
        + table.id()
        + " AND key = vg_pack("
        + oldKey
        + ")";
  }

  private String deleteShadowValuesOf(String key) {
    return "DELETE FROM __vg_attic WHERE tbl = " + table.id() + " AND key = vg_pack(" + key + ")";
  }

  private String deleteTrigger() {
    return trigger(
        3,
        "DELETE",
        captureCall(Names.DELETED, row("OLD")),
        clockOfDeleted(keyIs("+OLD"), "vg_version()")
            + ";"
            + (table.usesShadowStorage() ? " " + deleteShadowValuesOf(row("+OLD")) + ";" : ""));
  }

  private String clockOfDeleted(String keyIs, String version) {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CL
        + " = "
        + LENGTH_AFTER_DELETE
        + ", "
        + SITE
        + " = 0, "
        + VER
        + " = "
        + version
        + ", "
        + CELLS
        + " = NULL WHERE "
        + keyIs;
  }

  private String trigger(int index, String event, String when, String body) {
    return "CREATE TRIGGER "
        + quoted(Names.triggersOf(table.name()).get(index))
        + " AFTER "
        + event
        + " ON "
        + quoted(table.name())
        + " WHEN "
        + when
        + " BEGIN "
        + body
        + " END";
  }

  private String captureCall(String function, String arguments) {
    return quoted(function) + "(" + table.id() + ", " + arguments + ")";
  }

  private String keyChanged() {
    return table.keys().stream().map(this::keyDiffers).collect(Collectors.joining(" OR "));
  }

  /// Returns the change mask arguments. They stop at the last present column, so that absent columns
  /// do not lengthen the call.
  private String masks() {
    var masks = new StringBuilder();
    int end = IntStream.range(0, table.columns().size()).filter(table::hasColumn).max().orElse(0);
    for (int from = 0; from <= end && !table.columns().isEmpty(); from += MASK_BITS) {
      int first = from;
      int to = Math.min(from + MASK_BITS, table.columns().size());
      String mask =
          IntStream.range(from, to)
              .filter(table::hasColumn)
              .mapToObj(i -> "((" + differs(table.columns().get(i)) + ") << " + (i - first) + ")")
              .collect(Collectors.joining(" | "));
      masks.append(", ").append(mask.isEmpty() ? "0" : mask);
    }
    return masks.toString();
  }

  /// Returns the condition that an update changes the normalized key.
  private String keyDiffers(String key) {
    String name = quoted(key);
    return table.normalizedKeySql(key, "OLD." + name)
        + " IS NOT "
        + table.normalizedKeySql(key, "NEW." + name)
        + " COLLATE BINARY OR typeof(OLD."
        + name
        + ") <> typeof(NEW."
        + name
        + ")";
  }

  /// Compares by type and value, ignoring the column's collation. It avoids `OR`, with which SQLite
  /// calls `typeof` even when the values already differ.
  private static String differs(String column) {
    String name = quoted(column);
    return "CASE WHEN OLD."
        + name
        + " IS NOT NEW."
        + name
        + " COLLATE BINARY THEN 1 "
        + "ELSE typeof(OLD."
        + name
        + ") <> typeof(NEW."
        + name
        + ") END";
  }

  private String row(String row) {
    return list(table.keys(), key -> table.normalizedKeySql(key, row + "." + quoted(key)));
  }

  private String keyIs(String row) {
    return and(key -> quoted(key) + " = " + table.normalizedKeySql(key, row + "." + quoted(key)));
  }

  /// Creates clocks for the rows that existed before the table became replicated.
  public String backfill() {
    return "INSERT INTO "
        + quoted(table.clock())
        + " SELECT "
        + list(table.keys(), key -> table.normalizedKeySql(key, "+" + quoted(key)))
        + ", "
        + initialStoredLength()
        + ", 0, vg_touched("
        + table.id()
        + ", "
        + list(table.keys(), key -> table.normalizedKeySql(key, quoted(key)))
        + "), "
        + insertedCells()
        + " FROM "
        + quoted(table.name())
        + " ORDER BY "
        + list(table.keys(), Names::quoted);
  }

  /// Reassigns one actor's writes, up to a version, to another actor.
  ///
  /// @param from the ordinal of the old writer
  /// @param to the ordinal of the new writer
  /// @param function see [dev.verdigris.crr.versions.NewIdentity]
  public String reassignWriter(long from, long to, long lastVersion, String function) {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CELLS
        + " = CASE WHEN "
        + CELLS
        + " IS NULL THEN NULL ELSE "
        + function
        + "("
        + table.columns().size()
        + ", "
        + table.initialColumns()
        + ", "
        + SITE
        + ", "
        + VER
        + ", "
        + CELLS
        + ") END, "
        + SITE
        + " = CASE WHEN "
        + SITE
        + " = "
        + from
        + " AND "
        + VER
        + " <= "
        + lastVersion
        + " THEN "
        + to
        + " ELSE "
        + SITE
        + " END WHERE "
        + SITE
        + " = "
        + from
        + " OR "
        + CELLS
        + " IS NOT NULL";
  }

  /// Marks all rows as deleted in their clocks, so that peers delete them, and keeps the local rows.
  public String markAllDeleted() {
    return "UPDATE "
        + quoted(table.clock())
        + " AS c SET "
        + CL
        + " = "
        + LENGTH_AFTER_DELETE
        + ", "
        + SITE
        + " = 0, "
        + VER
        + " = vg_touched("
        + table.id()
        + ", "
        + list(table.keys(), key -> "c." + quoted(key))
        + "), "
        + CELLS
        + " = NULL WHERE EXISTS(SELECT 1 FROM "
        + quoted(table.name())
        + " t WHERE "
        + and(key -> "t." + quoted(key) + " = c." + quoted(key))
        + ")";
  }

  /// Records a write to `column` in every row where it or `other` has a clock.
  public String writeColumn(int column, int other) {
    String masks =
        IntStream.rangeClosed(0, column / MASK_BITS)
            .mapToObj(
                word -> Long.toString(word < column / MASK_BITS ? 0 : 1L << column % MASK_BITS))
            .collect(Collectors.joining(", "));
    return "UPDATE "
        + quoted(table.clock())
        + " AS c SET "
        + CELLS
        + " = vg_bump("
        + table.id()
        + ", "
        + SITE
        + ", "
        + VER
        + ", "
        + CELLS
        + ") WHERE CASE WHEN "
        + cellIsPresent(column)
        + " OR "
        + cellIsPresent(other)
        + " THEN "
        + captureCall(
            Names.CHANGED, "0, " + list(table.keys(), key -> "c." + quoted(key)) + ", " + masks)
        + " END";
  }

  // This and the following statements write the clocks that triggers have deferred. Their
  // parameters
  // are the key values, followed by the version.

  public String clockOfInserted() {
    return clockOfInserted(keyParameters(), afterKey());
  }

  /// Writes the clocks of several rows. The parameters are the version, followed by each key.
  public String clocksOfInserted(int rows) {
    return insertOfClocks(rows, 2, key -> insertedClock(key, "?1")) + ON_CONFLICT_REINSERT;
  }

  /// Builds a multi-row insert into the clock table.
  ///
  /// @param first the index of the first key parameter
  /// @param clock maps a row's key parameters to its value list
  private String insertOfClocks(int rows, int first, UnaryOperator<String> clock) {
    int keys = table.keys().size();
    return IntStream.range(0, rows)
        .map(row -> first + row * keys)
        .mapToObj(at -> "(" + clock.apply(parameters(at, at + keys - 1)) + ")")
        .collect(Collectors.joining(", ", "INSERT INTO " + quoted(table.clock()) + " VALUES ", ""));
  }

  /// Updates the clocks of the single-column integer keys from `?1` to `?2`.
  public String clocksOfUpdated() {
    return clockOfUpdated(keyIsInRange());
  }

  /// Marks the single-column integer keys from `?1` to `?2` as deleted in version `?3`.
  public String clocksOfDeleted() {
    return clockOfDeleted(keyIsInRange(), "?3");
  }

  private String keyIsInRange() {
    String key = quoted(table.keys().getFirst());
    return key + " BETWEEN ?1 AND ?2 AND typeof(" + key + ") = 'integer'";
  }

  /// Takes no version parameter, because each cell carries its own version.
  public String clockOfUpdated() {
    return clockOfUpdated(keyIsBound());
  }

  public String clockOfDeleted() {
    return clockOfDeleted(keyIsBound(), afterKey());
  }

  public String clockOfOldKey() {
    return clockOfOldKey(keyIsBound(), afterKey());
  }

  public String clockOfNewKey() {
    return clockOfNewKey(keyParameters(), afterKey());
  }

  /// The parameters are the old key, followed by the new key.
  public String moveShadowValues() {
    int keys = table.keys().size();
    return moveShadowValues(keyParameters(), parameters(keys + 1, 2 * keys));
  }

  public String deleteOverwrittenShadowValues() {
    return deleteOverwrittenShadowValues(keyParameters());
  }

  private String keyParameters() {
    return parameters(1, table.keys().size());
  }

  private String afterKey() {
    return "?" + (table.keys().size() + 1);
  }

  // Selects cl, site, ver and cells for the bound key.

  public String selectClock() {
    return "SELECT "
        + CL
        + ", "
        + SITE
        + ", "
        + VER
        + ", "
        + CELLS
        + " FROM "
        + quoted(table.clock())
        + " WHERE "
        + keyIsBound();
  }

  /// Inserts a clock unless one exists. The key parameters are followed by cl, site, ver and cells.
  public String insertClock() {
    return "INSERT INTO "
        + quoted(table.clock())
        + " VALUES ("
        + parameters(1, table.keys().size() + 4)
        + ") ON CONFLICT DO NOTHING";
  }

  /// Inserts the clocks of new rows in which every column was written, and fails if any has a clock.
  /// `?1` is the site, `?2` the version and `?3` the stored causal length. The keys follow.
  public String insertClocks(int rows) {
    return insertOfClocks(rows, 4, key -> key + ", ?3, ?1, ?2, NULL");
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
        + keyIsBound();
  }

  /// Inserts a row with the given columns.
  ///
  /// @param implicitDefaults the values of the remaining columns
  /// @param orFail see [dev.verdigris.crr.merge.TableRows]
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
  /// @param orFail see [dev.verdigris.crr.merge.TableRows]
  public String updateRow(BitSet columns, boolean orFail) {
    var next = new int[] {table.keys().size()};
    return (orFail ? "UPDATE OR FAIL " : "UPDATE ")
        + quoted(table.name())
        + " SET "
        + columns.stream()
            .mapToObj(column -> quoted(table.columns().get(column)) + " = ?" + ++next[0])
            .collect(Collectors.joining(", "))
        + " WHERE "
        + keyIsBound();
  }

  /// Deletes a row.
  ///
  /// @param hasDeleteGuard whether the table has the trigger from [TriggerSql#createDeleteGuard]
  public String deleteRow(boolean hasDeleteGuard) {
    return "DELETE FROM "
        + quoted(table.name())
        + " WHERE "
        + keyIsBound()
        + (hasDeleteGuard ? " AND vg_let_go(" + table.id() + ", " + keyParameters() + ")" : "");
  }

  public String selectPresence() {
    return "SELECT 1 FROM " + quoted(table.name()) + " WHERE " + keyIsBound();
  }

  public String selectValue(int column) {
    if (!table.hasColumn(column)) {
      return "SELECT value FROM __vg_attic WHERE " + shadowKeyIsBound() + " AND col = " + column;
    }
    String visible = quoted(table.columns().get(column));
    return "SELECT "
        + (table.isAltered(column)
            ? shadowValueOr(visible, shadowKeyIsBound() + " AND col = " + column)
            : visible)
        + " FROM "
        + quoted(table.name())
        + " WHERE "
        + keyIsBound();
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

  public String deleteShadowValues() {
    return deleteShadowValuesOf(keyParameters());
  }

  /// The key parameters are followed by the column ID.
  public String deleteShadowValue() {
    return deleteShadowValues() + " AND col = " + afterKey();
  }

  private String shadowKeyIsBound() {
    return "tbl = " + table.id() + " AND key = vg_pack(" + parameters(1, table.keys().size()) + ")";
  }

  /// Copies the cells of a column that have clocks to shadow storage.
  public String copyToShadowStorage(int column) {
    return "INSERT OR REPLACE INTO __vg_attic SELECT "
        + table.id()
        + ", vg_pack("
        + list(table.keys(), key -> "c." + quoted(key))
        + "), "
        + column
        + ", "
        + value(column)
        + fromClockAndRow()
        + " WHERE "
        + cellIsPresent(column);
  }

  /// Copies to shadow storage the values of a column that `next` would convert.
  public String saveOriginals(int column, Storage next) {
    return copyToShadowStorage(column) + " AND " + next.alters(value(column));
  }

  /// Removes from shadow storage the values that `next` stores unchanged.
  public String dropOriginals(int column, Storage next) {
    return "DELETE FROM __vg_attic WHERE tbl = "
        + table.id()
        + " AND col = "
        + column
        + " AND NOT "
        + next.alters("value");
  }

  /// Copies the live rows into a table with the same key.
  ///
  /// @param targetColumns the columns of the target table
  /// @param implicitDefaults the implicit defaults of the target table
  /// @param isUnique whether to skip rows that violate a constraint of the target table
  public String copyRows(
      String to,
      TableColumns targetColumns,
      Map<String, ImplicitDefault> implicitDefaults,
      boolean isUnique) {
    var values = new LinkedHashMap<String, String>();
    table.keys().forEach(key -> values.put(key, "t." + quoted(key)));
    for (String name : targetColumns.columns()) {
      String fallback = Objects.requireNonNull(implicitDefaults.get(name)).value();
      int column = table.columns().indexOf(name);
      values.putIfAbsent(
          name,
          column < 0 || !table.hasColumn(column)
              ? fallback
              : "CASE WHEN "
                  + cellIsPresent(column)
                  + " THEN "
                  + (targetColumns.storage(name).isRequired()
                      ? "ifnull(" + value(column) + ", " + fallback + ")"
                      : value(column))
                  + " ELSE "
                  + fallback
                  + " END");
    }
    return "INSERT "
        + (isUnique ? "OR IGNORE " : "")
        + "INTO "
        + quoted(to)
        + "("
        + list(List.copyOf(values.keySet()), Names::quoted)
        + ") SELECT "
        + String.join(", ", values.values())
        + fromClockAndRow()
        + " WHERE t."
        + quoted(table.keys().getFirst())
        + " IS NOT NULL";
  }

  /// Like [#selectAll], but only for the live rows that are missing from another table.
  public String selectMissing(String other) {
    return selectAll()
        + " WHERE t."
        + quoted(table.keys().getFirst())
        + " IS NOT NULL "
        + "AND NOT EXISTS (SELECT 1 FROM "
        + quoted(other)
        + " o WHERE "
        + and(key -> "o." + quoted(key) + " = t." + quoted(key))
        + ")";
  }

  /// Returns the condition that a cell has a clock. The clock table's alias is `c`.
  String cellIsPresent(int column) {
    return "vg_cell_col_version("
        + column
        + ", "
        + table.columns().size()
        + ", "
        + table.initialColumns()
        + ", c."
        + CL
        + ", c."
        + SITE
        + ", c."
        + VER
        + ", c."
        + CELLS
        + ") IS NOT NULL";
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
    return "SELECT "
        + list(table.keys(), key -> "c." + quoted(key))
        + ", "
        + selectClockAndRow().substring("SELECT ".length());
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
        + CL
        + ", "
        + SITE
        + ", "
        + VER
        + ", "
        + CELLS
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

  /// Returns the condition that a row's causal length has not advanced. Its unnumbered parameters
  /// are the key, followed by the causal length.
  public String isOfLife() {
    return "(SELECT "
        + CAUSAL_LENGTH
        + " FROM "
        + quoted(table.clock())
        + " WHERE "
        + and(key -> quoted(key) + " = ?")
        + ") <= ?";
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

  /// Attributes a row to the current local transaction. The key parameters are followed by cl and
  /// cells.
  public String rewriteClockAsLocal() {
    int next = table.keys().size() + 1;
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CL
        + " = ?"
        + next
        + ", "
        + SITE
        + " = 0, "
        + VER
        + " = vg_touched("
        + table.id()
        + ", "
        + list(table.keys(), Names::quoted)
        + "), "
        + CELLS
        + " = ?"
        + (next + 1)
        + " WHERE "
        + keyIsBound();
  }

  /// Selects the key and clock of every row, including deleted ones, and whether the row exists.
  public String selectClocksWithRows() {
    return "SELECT "
        + list(table.keys(), key -> "c." + quoted(key))
        + ", c."
        + CL
        + ", c."
        + SITE
        + ", c."
        + VER
        + ", c."
        + CELLS
        + ", "
        + (table.isPresent()
            ? "EXISTS(SELECT 1 FROM "
                + quoted(table.name())
                + " t WHERE "
                + and(key -> "t." + quoted(key) + " = c." + quoted(key))
                + ")"
            : "0")
        + " FROM "
        + quoted(table.clock())
        + " c";
  }

  public String selectRowsWithoutClock() {
    return "SELECT "
        + list(table.keys(), key -> "t." + quoted(key))
        + " FROM "
        + quoted(table.name())
        + " t WHERE NOT EXISTS(SELECT 1 FROM "
        + quoted(table.clock())
        + " c WHERE "
        + and(key -> "c." + quoted(key) + " = " + table.normalizedKeySql(key, "+t." + quoted(key)))
        + ")";
  }

  private String selectClockAndRow() {
    return "SELECT c."
        + CL
        + ", c."
        + SITE
        + ", c."
        + VER
        + ", c."
        + CELLS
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
        "tbl = "
            + table.id()
            + " AND key = vg_pack("
            + list(table.keys(), key -> "c." + quoted(key))
            + ") AND col = "
            + column;
    return table.hasColumn(column)
        ? shadowValueOr(visible, shadowCondition)
        : "(SELECT value FROM __vg_attic WHERE " + shadowCondition + ")";
  }

  /// Returns an expression for the shadow value, which may be NULL, or the visible value if there is
  /// none.
  private static String shadowValueOr(String visible, String shadowCondition) {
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
        ? from
            + " LEFT JOIN "
            + quoted(table.name())
            + " t ON "
            + and(key -> "t." + quoted(key) + " = c." + quoted(key))
        : from;
  }

  private String keyIsBound() {
    return and(key -> quoted(key) + " = ?" + (table.keys().indexOf(key) + 1));
  }

  private String and(Function<String, String> condition) {
    return table.keys().stream().map(condition).collect(Collectors.joining(" AND "));
  }

  private static String list(List<String> names, Function<String, String> format) {
    return names.stream().map(format).collect(Collectors.joining(", "));
  }

  private static String parameters(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(i -> "?" + i)
        .collect(Collectors.joining(", "));
  }
}
