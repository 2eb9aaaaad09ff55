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

/// All SQL that depends on the shape of a replicated table: its clock table, its triggers, and what
/// merging and reading run.
///
/// The clock table has one row per row ever heard of, kept after the row's death:
///
/// - the key columns in their [form][KeyNormalization], without type or collation, so that keys are equal
///   only if they are the same;
/// - `cl`, the causal length, and whether the row's own record of it has come: positive if it has,
///   negative if not, NULL for the first life without one;
/// - `site`, `ver`: who wrote that record, and what the cells share unless `cells` says otherwise;
/// - `cells`: see [PackedCells].
///
/// The unary `+` before `NEW` and `OLD` takes their affinity away. With it SQLite would convert the
/// clock table's keys for the comparison, and could not use their index.
public final class TableSql {
  /// Bits of a change mask per argument: an INTEGER's, less the sign.
  public static final int MASK_BITS = 62;

  /// Arguments that SQLite lets a function have.
  private static final int ARGUMENTS_MAX = 127;

  // The clock table's own columns, beside which the key's stand.
  private static final String CL = "__vg_cl";
  private static final String SITE = "__vg_site";
  private static final String VER = "__vg_ver";
  private static final String CELLS = "__vg_cells";

  private final ReplicatedTable table;

  public TableSql(ReplicatedTable table) {
    this.table = table;
  }

  /// How many columns a key may have: the [trigger][#rekeyTrigger] that notices a new key hands
  /// over both, beside two more values and the masks.
  ///
  /// @param columns those that have cells
  public static int keyColumnsMax(int columns) {
    return (ARGUMENTS_MAX - 2 - Math.ceilDiv(columns, MASK_BITS)) / 2;
  }

  // Objects.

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

  /// Lets [#deleteRow] delete, and while others' writes are merged nobody else.
  String createKeeper() {
    return "CREATE TRIGGER "
        + quoted(Names.keeperOf(table.name()))
        + " BEFORE DELETE ON "
        + quoted(table.name())
        + " WHEN "
        + noted(Names.KEPT, row("OLD"))
        + " BEGIN SELECT RAISE(IGNORE); END";
  }

  /// Columns restart in a new life. `cells` must be given where the table has columns that came
  /// later, since their default is to have no clock.
  private String insertTrigger() {
    return trigger(
        0,
        "INSERT",
        noted(Names.INSERTED, row("NEW")),
        clockOfInserted(row("+NEW"), "vg_version()") + ";");
  }

  private String clockOfInserted(String key, String version) {
    return "INSERT INTO "
        + quoted(table.clock())
        + " VALUES ("
        + insertedClock(key, version)
        + ")"
        + OR_REBORN;
  }

  private String insertedClock(String key, String version) {
    return key + ", " + firstLength() + ", 0, " + version + ", " + insertedCells();
  }

  /// Of a row that has no clock before. Its cells prove its life, if it has any.
  private String firstLength() {
    long life = table.firstLife();
    return table.presentColumns().isEmpty()
        ? Long.toString(life)
        : life == 1 ? "NULL" : Long.toString(-life);
  }

  private static final String LENGTH = "abs(ifnull(" + CL + ", 1))";

  /// From a dead row the next life; from a live one, which was replaced unseen, the life after.
  private static final String REBORN = LENGTH + " + 1 + (" + LENGTH + " & 1)";

  private static final String OR_REBORN =
      " ON CONFLICT DO UPDATE SET "
          + CL
          + " = "
          + REBORN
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

  /// Of a row that is alive. Spelled out for the common case, since a function costs a call.
  private static final String DEAD =
      "CASE WHEN " + CL + " IS NULL THEN 2 ELSE abs(" + CL + ") + 1 END";

  private String insertedCells() {
    byte[] cells = PackedCells.allWrittenOnce(table);
    return cells == null ? "NULL" : "x'" + HexFormat.of().formatHex(cells) + "'";
  }

  private String updateTrigger() {
    return trigger(
        1,
        "UPDATE",
        noted(Names.CHANGED, keyChanged() + ", " + row("NEW") + masks()),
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

  /// The old key dies, the new one is born, and the cells move with one more write to each. Asked
  /// only where a statement sets the key, under whatever name, so that others need not ask.
  private String rekeyTrigger() {
    return trigger(
        2,
        "UPDATE OF " + list(table.keys(), Names::quoted) + ROWID_NAMES,
        noted(Names.REKEYED, keyChanged() + ", " + row("OLD") + ", " + row("NEW") + masks()),
        clockOfOldKey(keyIs("+OLD"), "vg_version()")
            + "; "
            + clockOfNewKey(row("+NEW"), "vg_version()")
            + ";"
            + (table.usesAttic()
                ? " " + outOfAttic(row("+NEW")) + "; " + moveInAttic(row("+OLD"), row("+NEW")) + ";"
                : "")
            + dropOriginals());
  }

  /// What an update has written anew is what the table shows.
  private String dropOriginals() {
    return table.hasAltered() ? " " + writtenOutOfAttic(row("+NEW")) + ";" : "";
  }

  private String writtenOutOfAttic(String key) {
    return outOfAttic(key) + " AND vg_wrote(col)";
  }

  private String clockOfOldKey(String keyIs, String version) {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CL
        + " = "
        + DEAD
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
        + table.firstLife()
        + ", 0, "
        + version
        + ", vg_moved("
        + table.id()
        + "))"
        + OR_REBORN;
  }

  /// What a statement may call a key that is the row's number.
  private static final String ROWID_NAMES = ", rowid, oid, _rowid_";

  /// What the row has in the attic, where it may have something, goes the way of the old row.
  private String moveInAttic(String oldKey, String newKey) {
    return "UPDATE __vg_attic SET key = vg_pack("
        + newKey
        + ") WHERE tbl = "
        + table.id()
        + " AND key = vg_pack("
        + oldKey
        + ")";
  }

  private String outOfAttic(String key) {
    return "DELETE FROM __vg_attic WHERE tbl = " + table.id() + " AND key = vg_pack(" + key + ")";
  }

  private String deleteTrigger() {
    return trigger(
        3,
        "DELETE",
        noted(Names.DELETED, row("OLD")),
        clockOfDeleted(keyIs("+OLD"), "vg_version()")
            + ";"
            + (table.usesAttic() ? " " + outOfAttic(row("+OLD")) + ";" : ""));
  }

  private String clockOfDeleted(String keyIs, String version) {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CL
        + " = "
        + DEAD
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

  private String trigger(int which, String event, String when, String body) {
    return "CREATE TRIGGER "
        + quoted(Names.triggersOf(table.name()).get(which))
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

  private String noted(String function, String arguments) {
    return quoted(function) + "(" + table.id() + ", " + arguments + ")";
  }

  private String keyChanged() {
    return table.keys().stream().map(this::keyDiffers).collect(Collectors.joining(" OR "));
  }

  /// As far as there are columns here: those that only peers have must not make the call longer.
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

  /// Whether an update makes the row another.
  private String keyDiffers(String key) {
    String name = quoted(key);
    return table.formOf(key, "OLD." + name)
        + " IS NOT "
        + table.formOf(key, "NEW." + name)
        + " COLLATE BINARY OR typeof(OLD."
        + name
        + ") <> typeof(NEW."
        + name
        + ")";
  }

  /// By type and value, whatever the column's collation. Not with `OR`, for which SQLite calls
  /// `typeof` also where the values have told already.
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
    return list(table.keys(), key -> table.formOf(key, row + "." + quoted(key)));
  }

  private String keyIs(String row) {
    return and(key -> quoted(key) + " = " + table.formOf(key, row + "." + quoted(key)));
  }

  /// Clocks for rows the table had before it was replicated.
  public String backfill() {
    return "INSERT INTO "
        + quoted(table.clock())
        + " SELECT "
        + list(table.keys(), key -> table.formOf(key, "+" + quoted(key)))
        + ", "
        + firstLength()
        + ", 0, vg_touched("
        + table.id()
        + ", "
        + list(table.keys(), key -> table.formOf(key, quoted(key)))
        + "), "
        + insertedCells()
        + " FROM "
        + quoted(table.name())
        + " ORDER BY "
        + list(table.keys(), Names::quoted);
  }

  /// Makes another actor the writer of what one has written up to a version.
  ///
  /// @param from and `to`: the numbers of the two
  /// @param function see [dev.verdigris.crr.versions.NewIdentity]
  public String giveTo(long from, long to, long lastVersion, String function) {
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
        + table.originals()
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

  /// Deletes all rows for peers, and none here.
  public String leaveRows() {
    return "UPDATE "
        + quoted(table.clock())
        + " AS c SET "
        + CL
        + " = "
        + DEAD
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

  /// Writes what a column shows, where somebody has written it or another one.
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
        + noted(Names.CHANGED, "0, " + list(table.keys(), key -> "c." + quoted(key)) + ", " + masks)
        + " END";
  }

  // What triggers leave for later. Parameters: the key first, in its order; then the version.

  public String clockOfInserted() {
    return clockOfInserted(keyParameters(), afterKey());
  }

  /// For so many rows. Parameters: the version, then one key after the other.
  public String clocksOfInserted(int rows) {
    return insertOfClocks(rows, 2, key -> insertedClock(key, "?1")) + OR_REBORN;
  }

  /// @param first the parameter with which the keys begin
  /// @param clock the values of one, by its key
  private String insertOfClocks(int rows, int first, UnaryOperator<String> clock) {
    int keys = table.keys().size();
    return IntStream.range(0, rows)
        .map(row -> first + row * keys)
        .mapToObj(at -> "(" + clock.apply(parameters(at, at + keys - 1)) + ")")
        .collect(Collectors.joining(", ", "INSERT INTO " + quoted(table.clock()) + " VALUES ", ""));
  }

  /// For all whole numbers from `?1` to `?2`, where the key is one column.
  public String clocksOfUpdated() {
    return clockOfUpdated(keyIsInRange());
  }

  /// For all whole numbers from `?1` to `?2`, where the key is one column; `?3` is the version.
  public String clocksOfDeleted() {
    return clockOfDeleted(keyIsInRange(), "?3");
  }

  private String keyIsInRange() {
    String key = quoted(table.keys().getFirst());
    return key + " BETWEEN ?1 AND ?2 AND typeof(" + key + ") = 'integer'";
  }

  /// Without a version, as cells have their own.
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

  /// After the key: the new key.
  public String moveInAttic() {
    int keys = table.keys().size();
    return moveInAttic(keyParameters(), parameters(keys + 1, 2 * keys));
  }

  public String writtenOutOfAttic() {
    return writtenOutOfAttic(keyParameters());
  }

  private String keyParameters() {
    return parameters(1, table.keys().size());
  }

  private String afterKey() {
    return "?" + (table.keys().size() + 1);
  }

  // Merging. Parameters: the key first, in its order.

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

  /// Does nothing if there is one. After the key: cl, site, ver, cells.
  public String insertClock() {
    return "INSERT INTO "
        + quoted(table.clock())
        + " VALUES ("
        + parameters(1, table.keys().size() + 4)
        + ") ON CONFLICT DO NOTHING";
  }

  /// For so many rows that are new and were written whole. Fails if one has a clock. `?1` is the
  /// site, `?2` the version, `?3` the causal length as it is stored; their keys follow.
  public String insertClocks(int rows) {
    return insertOfClocks(rows, 4, key -> key + ", ?3, ?1, ?2, NULL");
  }

  /// After the key: cl, site, ver, cells.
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

  /// @param unwritten what all columns are that are not among these
  /// @param orFail see [dev.verdigris.crr.merge.TableRows]
  public String insertRow(BitSet columns, Map<String, ImplicitDefault> unwritten, boolean orFail) {
    // Of a name that is there twice, as a key and as its spelling, the spelling stands.
    var values = new LinkedHashMap<String, String>();
    table.keys().forEach(key -> values.put(key, "?" + (table.keys().indexOf(key) + 1)));
    int next = table.keys().size();
    for (int column = columns.nextSetBit(0); column >= 0; column = columns.nextSetBit(column + 1)) {
      values.put(table.columns().get(column), "?" + ++next);
    }
    for (String column : table.presentColumns()) {
      ImplicitDefault value = unwritten.get(column);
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

  /// @param hasKeeper whether there is the trigger of [#createKeeper]
  public String deleteRow(boolean hasKeeper) {
    return "DELETE FROM "
        + quoted(table.name())
        + " WHERE "
        + keyIsBound()
        + (hasKeeper ? " AND vg_let_go(" + table.id() + ", " + keyParameters() + ")" : "");
  }

  public String selectPresence() {
    return "SELECT 1 FROM " + quoted(table.name()) + " WHERE " + keyIsBound();
  }

  public String selectValue(int column) {
    if (!table.hasColumn(column)) {
      return "SELECT value FROM __vg_attic WHERE " + atticKeyIsBound() + " AND col = " + column;
    }
    String shown = quoted(table.columns().get(column));
    return "SELECT "
        + (table.isAltered(column)
            ? keptOr(shown, atticKeyIsBound() + " AND col = " + column)
            : shown)
        + " FROM "
        + quoted(table.name())
        + " WHERE "
        + keyIsBound();
  }

  /// After the key: the column's id, its value.
  public String putIntoAttic() {
    return "INSERT OR REPLACE" + intoAttic();
  }

  /// As [#putIntoAttic], unless it has what was written to the column already.
  public String keepInAttic() {
    return "INSERT OR IGNORE" + intoAttic();
  }

  private String intoAttic() {
    int keys = table.keys().size();
    return " INTO __vg_attic VALUES ("
        + table.id()
        + ", vg_pack("
        + parameters(1, keys)
        + "), "
        + parameters(keys + 1, keys + 2)
        + ")";
  }

  public String deleteFromAttic() {
    return outOfAttic(keyParameters());
  }

  /// After the key: the column's id.
  public String deleteCellFromAttic() {
    return deleteFromAttic() + " AND col = " + afterKey();
  }

  private String atticKeyIsBound() {
    return "tbl = " + table.id() + " AND key = vg_pack(" + parameters(1, table.keys().size()) + ")";
  }

  /// Copies a column into the attic, where the cells have clocks.
  public String moveToAttic(int column) {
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

  /// Copies into the attic what of a column would be altered if it stored values otherwise.
  public String keepOriginals(int column, Storage next) {
    return moveToAttic(column) + " AND " + next.alters(value(column));
  }

  /// Takes out of the attic what a column can hold.
  public String dropOriginals(int column, Storage next) {
    return "DELETE FROM __vg_attic WHERE tbl = "
        + table.id()
        + " AND col = "
        + column
        + " AND NOT "
        + next.alters("value");
  }

  /// Copies the rows that are alive into a table with the same key.
  ///
  /// @param shape of the other table
  /// @param unwritten what its columns are there where nobody has written them
  /// @param isUnique whether rows may be left out that the other table cannot have
  public String copyRows(
      String to, TableShape shape, Map<String, ImplicitDefault> unwritten, boolean isUnique) {
    var values = new LinkedHashMap<String, String>();
    table.keys().forEach(key -> values.put(key, "t." + quoted(key)));
    for (String name : shape.columns()) {
      String otherwise = Objects.requireNonNull(unwritten.get(name)).value();
      int column = table.columns().indexOf(name);
      values.putIfAbsent(
          name,
          column < 0 || !table.hasColumn(column)
              ? otherwise
              : "CASE WHEN "
                  + cellIsPresent(column)
                  + " THEN "
                  + (shape.storage(name).isRequired()
                      ? "ifnull(" + value(column) + ", " + otherwise + ")"
                      : value(column))
                  + " ELSE "
                  + otherwise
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

  /// As [#selectAll], of the rows that are alive and that another table does not have.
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

  /// Whether a cell has a clock, where the clock table is `c`.
  String cellIsPresent(int column) {
    return "vg_cell_col_version("
        + column
        + ", "
        + table.columns().size()
        + ", "
        + table.originals()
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

  // Reading.

  /// The clock of a row as [#selectClock] gives it, then all its columns.
  public String selectRowAndClock() {
    return selectClockAndRow()
        + " WHERE "
        + and(key -> "c." + quoted(key) + " = ?" + (table.keys().indexOf(key) + 1));
  }

  /// How many rows there are, also if the table is absent.
  public String countRows() {
    return "SELECT count(*) FROM "
        + quoted(table.clock())
        + " WHERE "
        + CL
        + " IS NULL OR "
        + CL
        + " % 2 <> 0";
  }

  /// All rows ever heard of: the key, the clock, the columns; absent ones from the attic.
  public String selectAll() {
    return "SELECT "
        + list(table.keys(), key -> "c." + quoted(key))
        + ", "
        + selectClockAndRow().substring("SELECT ".length());
  }

  // Going through all clocks.

  /// The key, cl, site, ver, cells, in the order of the keys. The last parameter says how many.
  ///
  /// @param after whether only those after the key that is bound first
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

  /// Whether a condition holds for the clock of a key.
  public String selectIf(String condition) {
    return "SELECT 1 FROM "
        + quoted(table.clock())
        + " WHERE "
        + keyIsBound()
        + " AND ("
        + condition
        + "\n)";
  }

  /// A condition that a row has not begun a later life. After the key: the causal length, all as
  /// parameters without a number.
  public String isOfLife() {
    return "(SELECT "
        + LENGTH
        + " FROM "
        + quoted(table.clock())
        + " WHERE "
        + and(key -> quoted(key) + " = ?")
        + ") <= ?";
  }

  /// If it is as it was. After the key: cl, site, ver.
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

  /// Makes a row one that we have written just now. After the key: cl, cells.
  public String claimClock() {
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

  // Checking.

  /// All rows ever heard of: the key, the clock, and whether the row is there.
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
        + and(key -> "c." + quoted(key) + " = " + table.formOf(key, "+t." + quoted(key)))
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

  /// What was written to a cell, where the clock table is `c` and the table `t`.
  String value(int column) {
    String shown = "t." + quoted(table.columns().get(column));
    if (table.hasColumn(column) && !table.isAltered(column)) {
      return shown;
    }
    String isKept =
        "tbl = "
            + table.id()
            + " AND key = vg_pack("
            + list(table.keys(), key -> "c." + quoted(key))
            + ") AND col = "
            + column;
    return table.hasColumn(column)
        ? keptOr(shown, isKept)
        : "(SELECT value FROM __vg_attic WHERE " + isKept + ")";
  }

  /// What the attic has, which may be a NULL, or else what the table shows.
  private static String keptOr(String shown, String isKept) {
    return "(SELECT value FROM __vg_attic WHERE "
        + isKept
        + " UNION ALL SELECT "
        + shown
        + " LIMIT 1)";
  }

  /// What was written to a column of any kind, where the clock table is `c` and the table `t`.
  public String written(String name) {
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

  private static String list(List<String> names, Function<String, String> form) {
    return names.stream().map(form).collect(Collectors.joining(", "));
  }

  private static String parameters(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(i -> "?" + i)
        .collect(Collectors.joining(", "));
  }
}
