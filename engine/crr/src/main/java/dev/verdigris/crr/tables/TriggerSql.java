package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;
import static dev.verdigris.crr.tables.TableSql.CAUSAL_LENGTH;
import static dev.verdigris.crr.tables.TableSql.CELLS;
import static dev.verdigris.crr.tables.TableSql.CL;
import static dev.verdigris.crr.tables.TableSql.SITE;
import static dev.verdigris.crr.tables.TableSql.VER;
import static dev.verdigris.crr.tables.TableSql.list;
import static dev.verdigris.crr.tables.TableSql.parameters;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generates the triggers that capture local writes to a replicated table, and the equivalent
/// statements that write deferred clocks. The trigger text is stored in databases and compared by
/// the database check, so it must not change.
///
/// The unary `+` before `NEW` and `OLD` removes their affinity. Otherwise SQLite would convert the
/// clock table's keys for the comparison and could not use its index.
public final class TriggerSql {
  /// The number of change mask bits in one function argument, which is a signed 64-bit integer.
  public static final int MASK_BITS = 62;

  /// SQLite's limit on the number of function arguments.
  private static final int ARGUMENTS_MAX = 127;

  /// The causal length after an insert: plus 1 for a deleted row, and plus 2 for a live row, which
  /// was replaced without firing the delete trigger.
  private static final String LENGTH_AFTER_INSERT =
      CAUSAL_LENGTH + " + 1 + (" + CAUSAL_LENGTH + " & 1)";

  /// The causal length after deleting a live row. The common case avoids a function call.
  static final String LENGTH_AFTER_DELETE =
      "CASE WHEN " + CL + " IS NULL THEN 2 ELSE abs(" + CL + ") + 1 END";

  /// The aliases by which a statement can refer to a rowid key.
  private static final String ROWID_NAMES = ", rowid, oid, _rowid_";

  private final ReplicatedTable table;
  private final TableSql tableSql;
  private final boolean reportsReplaced;

  public TriggerSql(ReplicatedTable table) {
    this(table, true);
  }

  /// @param reportsReplaced see [EngineSql#recordsDiscards]
  public TriggerSql(ReplicatedTable table, boolean reportsReplaced) {
    this.reportsReplaced = reportsReplaced;
    this.table = table;
    this.tableSql = new TableSql(table);
  }

  /// Returns the maximum number of key columns. The [rekey trigger][#rekeyTrigger] passes the old
  /// key, the new key, two other values and the change masks to one function.
  ///
  /// @param columns the number of columns that have cells
  public static int keyColumnsMax(int columns) {
    return (ARGUMENTS_MAX - 2 - Math.ceilDiv(columns, MASK_BITS)) / 2;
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
        clockOfInserted(row("+NEW"), "vg_version()", "0") + ";");
  }

  /// @param site an expression for the local site
  private static String onConflictReinsert(String site) {
    return " ON CONFLICT DO UPDATE SET %s = %s, %s = %s, %s = excluded.%5$s, %s = excluded.%6$s"
        .formatted(CL, LENGTH_AFTER_INSERT, SITE, site, VER, CELLS);
  }

  /// Returns an expression for the local site that also reports the clock which is replaced. Stored
  /// triggers cannot use it, because older releases lack the function.
  private String replacingSite() {
    return reportsReplaced
        ? "vg_replace(%s, %s, %s, %s)".formatted(table.id(), SITE, VER, CELLS)
        : "0";
  }

  private String clockOfInserted(String key, String version, String site) {
    return "INSERT INTO "
        + quoted(table.clock())
        + " VALUES ("
        + insertedClock(key, version)
        + ")"
        + onConflictReinsert(site);
  }

  private String insertedClock(String key, String version) {
    return key + ", " + initialStoredLength() + ", 0, " + version + ", " + insertedCells();
  }

  /// Returns the stored causal length of a row with no previous clock. A row that has cells needs
  /// no sentinel, since the cells imply its causal length.
  String initialStoredLength() {
    long causalLength = table.initialCausalLength();
    return table.presentColumns().isEmpty()
        ? Long.toString(causalLength)
        : causalLength == 1 ? "NULL" : Long.toString(-causalLength);
  }

  String insertedCells() {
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

  /// Deletes the old key, inserts the new one, and moves the cells, counting one more write to
  /// each. The trigger fires only if a statement assigns to the key, under any alias, so that other
  /// updates do not pay for the check.
  private String rekeyTrigger() {
    return trigger(
        2,
        "UPDATE OF " + list(table.keys(), Names::quoted) + ROWID_NAMES,
        captureCall(Names.REKEYED, keyChanged() + ", " + row("OLD") + ", " + row("NEW") + masks()),
        clockOfOldKey(keyIs("+OLD"), "vg_version()", "0")
            + "; "
            + clockOfNewKey(row("+NEW"), "vg_version()", "0")
            + ";"
            + (table.usesShadowStorage()
                ? " "
                    + tableSql.deleteShadowValuesOf(row("+NEW"))
                    + "; "
                    + moveShadowValues(row("+OLD"), row("+NEW"))
                    + ";"
                : "")
            + dropOriginals());
  }

  /// Removes the shadow values of the updated columns, since the table now has their current
  /// values.
  private String dropOriginals() {
    return table.hasAltered() ? " " + deleteOverwrittenShadowValues(row("+NEW")) + ";" : "";
  }

  private String deleteOverwrittenShadowValues(String key) {
    return tableSql.deleteShadowValuesOf(key) + " AND vg_wrote(col)";
  }

  private String clockOfOldKey(String keyIs, String version, String site) {
    return markDeleted(keyIs, version, site, "vg_take(" + SITE + ", " + VER + ", " + CELLS + ")");
  }

  private String clockOfNewKey(String key, String version, String site) {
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
        + onConflictReinsert(site);
  }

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

  private String deleteTrigger() {
    return trigger(
        3,
        "DELETE",
        captureCall(Names.DELETED, row("OLD")),
        clockOfDeleted(keyIs("+OLD"), "vg_version()", "0")
            + ";"
            + (table.usesShadowStorage()
                ? " " + tableSql.deleteShadowValuesOf(row("+OLD")) + ";"
                : ""));
  }

  private String clockOfDeleted(String keyIs, String version, String site) {
    return markDeleted(keyIs, version, site, "NULL");
  }

  private String markDeleted(String keyIs, String version, String site, String cells) {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CL
        + " = "
        + LENGTH_AFTER_DELETE
        + ", "
        + SITE
        + " = "
        + site
        + ", "
        + VER
        + " = "
        + version
        + ", "
        + CELLS
        + " = "
        + cells
        + " WHERE "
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

  String captureCall(String function, String arguments) {
    return quoted(function) + "(" + table.id() + ", " + arguments + ")";
  }

  private String keyChanged() {
    return table.keys().stream().map(this::keyDiffers).collect(Collectors.joining(" OR "));
  }

  /// Returns the change mask arguments. They stop at the last present column, so that absent
  /// columns do not lengthen the call.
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
    return tableSql.and(
        key -> quoted(key) + " = " + table.normalizedKeySql(key, row + "." + quoted(key)));
  }

  // This and the following statements write the clocks that triggers have deferred. Their
  // parameters are the key values, followed by the version.

  public String clockOfInserted() {
    return clockOfInserted(tableSql.keyParameters(), tableSql.afterKey(), replacingSite());
  }

  /// Writes the clocks of several rows. The parameters are the version, followed by each key.
  public String clocksOfInserted(int rows) {
    return tableSql.insertOfClocks(rows, 2, key -> insertedClock(key, "?1"))
        + onConflictReinsert(replacingSite());
  }

  /// Updates the clocks of the single-column integer keys from `?1` to `?2`.
  public String clocksOfUpdated() {
    return clockOfUpdated(keyIsInRange());
  }

  /// Marks the single-column integer keys from `?1` to `?2` as deleted in version `?3`.
  public String clocksOfDeleted() {
    return clockOfDeleted(keyIsInRange(), "?3", replacingSite());
  }

  private String keyIsInRange() {
    String key = quoted(table.keys().getFirst());
    return key + " BETWEEN ?1 AND ?2 AND typeof(" + key + ") = 'integer'";
  }

  /// Takes no version parameter, because each cell carries its own version.
  public String clockOfUpdated() {
    return clockOfUpdated(tableSql.keyIsBound());
  }

  public String clockOfDeleted() {
    return clockOfDeleted(tableSql.keyIsBound(), tableSql.afterKey(), replacingSite());
  }

  public String clockOfOldKey() {
    return clockOfOldKey(tableSql.keyIsBound(), tableSql.afterKey(), replacingSite());
  }

  public String clockOfNewKey() {
    return clockOfNewKey(tableSql.keyParameters(), tableSql.afterKey(), replacingSite());
  }

  /// The parameters are the old key, followed by the new key.
  public String moveShadowValues() {
    int keys = table.keys().size();
    return moveShadowValues(tableSql.keyParameters(), parameters(keys + 1, 2 * keys));
  }

  public String deleteOverwrittenShadowValues() {
    return deleteOverwrittenShadowValues(tableSql.keyParameters());
  }
}
