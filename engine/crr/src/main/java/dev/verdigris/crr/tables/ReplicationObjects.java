package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.sqlite.Statement;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Maintains the database objects that accompany a replicated table: its clock table, its triggers,
/// and its rows in `__vg_table` and `__vg_column`. Callers must reload [Tables] after a change.
public final class ReplicationObjects {
  // The values of `__vg_column.present` are this constant and the next two.
  public static final long ABSENT = 0;
  static final long PRESENT = 1;

  /// The column is present and may have values in shadow storage; see [ReplicatedTable].
  public static final long ALTERED = 2;

  /// The name of an absent column that has no cells, and whose ID the next new column gets.
  public static final String FREE_COLUMN = Names.TABLE_PREFIX + "free";

  private final EngineSql sql;
  private final Tables tables;

  public ReplicationObjects(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  /// Registers a table, without its columns.
  ///
  /// @return the table ID
  public int addTable(String name, int keyColumns, int initialColumns, boolean present) {
    sql.get(
            "INSERT INTO __vg_table(name, key_columns, originals, present) "
                + "VALUES (?1, ?2, ?3, ?4)")
        .bindText(1, name)
        .bindLong(2, keyColumns)
        .bindLong(3, initialColumns)
        .bindLong(4, present ? 1 : 0)
        .run();
    return (int) sql.connection().lastInsertRowid();
  }

  /// Registers an absent table, of which only the name and key length are known.
  public void addAbsent(String name, int keyColumns) {
    int id = addTable(name, keyColumns, 0, false);
    List<String> keys = IntStream.range(0, keyColumns).mapToObj(i -> "k" + i).toList();
    List<KeyNormalization> normalizations = Collections.nCopies(keyColumns, KeyNormalization.EXACT);
    var table =
        new ReplicatedTable(
            id,
            name,
            keys,
            normalizations,
            Collections.nCopies(keyColumns, Affinity.NONE),
            List.of(),
            List.of(),
            0,
            false,
            new BitSet(),
            new BitSet(),
            1);
    sql.connection().exec(new TableSql(table).createClock());
  }

  /// Renames the clock table of a present table that was renamed.
  public void renameClock(String from, String to) {
    sql.connection()
        .exec(
            "ALTER TABLE "
                + quoted(Names.clockOf(from))
                + " RENAME TO "
                + quoted(Names.clockOf(to)));
  }

  public void setTable(int id, int initialColumns, boolean present) {
    sql.get("UPDATE __vg_table SET originals = ?2, present = ?3 WHERE id = ?1")
        .bindLong(1, id)
        .bindLong(2, initialColumns)
        .bindLong(3, present ? 1 : 0)
        .run();
  }

  public void addColumn(int table, long id, String name, boolean present) {
    sql.get("INSERT OR REPLACE INTO __vg_column(tbl, id, name, present) VALUES (?1, ?2, ?3, ?4)")
        .bindLong(1, table)
        .bindLong(2, id)
        .bindText(3, name)
        .bindLong(4, present ? PRESENT : ABSENT)
        .run();
  }

  public void setColumn(int table, int id, boolean present) {
    sql.get("UPDATE __vg_column SET present = ?3 WHERE tbl = ?1 AND id = ?2")
        .bindLong(1, table)
        .bindLong(2, id)
        .bindLong(3, present ? PRESENT : ABSENT)
        .run();
  }

  /// Marks a column as altered, so that reads check shadow storage for its original values.
  public void setAltered(int table, int column) {
    sql.get("UPDATE __vg_column SET present = " + ALTERED + " WHERE tbl = ?1 AND id = ?2")
        .bindLong(1, table)
        .bindLong(2, column)
        .run();
    DatabaseFormat.Feature.ALTERED_COLUMNS.markUsed(sql);
  }

  /// Marks as altered exactly those columns of a table that have values in shadow storage or are
  /// listed in `others`.
  ///
  /// @return whether any column is altered
  public boolean updateAlteredColumns(int table, List<String> others) {
    sql.get(
            "UPDATE __vg_column SET present = CASE WHEN id IN (SELECT col FROM __vg_attic "
                + "WHERE tbl = ?1) THEN "
                + ALTERED
                + " ELSE "
                + PRESENT
                + " END WHERE tbl = ?1 AND present <> "
                + ABSENT)
        .bindLong(1, table)
        .run();
    for (String column : others) {
      sql.get("UPDATE __vg_column SET present = " + ALTERED + " WHERE tbl = ?1 AND name = ?2")
          .bindLong(1, table)
          .bindText(2, column)
          .run();
    }
    boolean any =
        sql.query("SELECT 1 FROM __vg_column WHERE tbl = ?1 AND present = ?2", table, ALTERED)
            .exist();
    if (any) {
      DatabaseFormat.Feature.ALTERED_COLUMNS.markUsed(sql);
    }
    return any;
  }

  public void dropColumns(int table) {
    sql.get("DELETE FROM __vg_column WHERE tbl = ?1").bindLong(1, table).run();
  }

  /// Returns the lowest column ID that is not in use.
  public long nextColumnId(int table) {
    String query =
        "SELECT ifnull(min(id) FILTER (WHERE name = ?2), count(*)) FROM __vg_column WHERE tbl = ?1";
    return sql.query(query, table, FREE_COLUMN).number();
  }

  /// Frees the ID of an absent column that has no cells.
  public void freeColumn(int table, int column) {
    addColumn(table, column, FREE_COLUMN, false);
    createViews(); // the schema change makes all connections reload
  }

  /// Unregisters an absent table that has neither clocks nor entries in the version log.
  public void removeAbsent(ReplicatedTable table) {
    sql.connection().exec("DROP TABLE " + quoted(table.clock()));
    dropColumns(table.id());
    sql.get("DELETE FROM __vg_table WHERE id = ?1").bindLong(1, table.id()).run();
  }

  /// Creates the triggers that maintain the clocks.
  public void createTriggers(ReplicatedTable table) {
    var triggerSql = new TriggerSql(table);
    triggerSql.createTriggers().forEach(sql.connection()::exec);
    if (tables.haveUserTriggers()) {
      sql.connection().exec(triggerSql.createDeleteGuard());
    }
  }

  /// Recreates the engine's triggers on all tables.
  public void recreateTriggers() {
    tables.present().forEach(this::recreateTriggers);
  }

  public void recreateTriggers(ReplicatedTable table) {
    dropTriggers(table);
    createTriggers(table);
  }

  /// Recreates the engine's triggers on tables that have newer user triggers. SQLite fires the
  /// newest trigger first, and the engine must record a change before a user trigger modifies the
  /// row further. Also adds the delete guard, which every table needs if the database has any user
  /// trigger.
  public void ensureTriggersFireFirst() {
    var withEngineTriggers = new TreeSet<String>();
    var withNewerUserTriggers = new TreeSet<String>();
    var withDeleteGuard = new TreeSet<String>();
    try (Statement rows =
        sql.connection()
            .prepare(
                "SELECT name, tbl_name FROM sqlite_schema "
                    + "WHERE type = 'trigger' ORDER BY rowid")) {
      while (rows.step()) {
        String trigger = rows.requireText(0);
        String table = Names.lowerAscii(rows.requireText(1));
        if (Names.isDeleteGuard(trigger)) {
          withDeleteGuard.add(table);
        } else if (Names.maintainsClocks(trigger)) {
          withEngineTriggers.add(table);
        } else if (withEngineTriggers.contains(table)) {
          withNewerUserTriggers.add(table);
        }
      }
    }
    for (ReplicatedTable table : tables.present()) {
      String name = Names.lowerAscii(table.name());
      if (withNewerUserTriggers.contains(name)
          || tables.haveUserTriggers() && !withDeleteGuard.contains(name)) {
        dropTriggers(table);
        createTriggers(table);
      }
    }
  }

  /// Drops the engine's triggers. Writes to the table are no longer captured.
  public void dropTriggers(ReplicatedTable table) {
    for (String trigger : Names.triggersOf(table.name())) {
      sql.connection().exec("DROP TRIGGER IF EXISTS " + quoted(trigger));
    }
    sql.connection().exec("DROP TRIGGER IF EXISTS " + quoted(Names.deleteGuardOf(table.name())));
  }

  /// Recreates the compatibility views for the current schema.
  public void createViews() {
    ChangesView.create(
        sql.connection(),
        tables.present().stream()
            .filter(table -> !table.name().equals(ProtectedTable.NAME))
            .toList());
  }

  public void dropViews() {
    ChangesView.drop(sql.connection());
  }
}
