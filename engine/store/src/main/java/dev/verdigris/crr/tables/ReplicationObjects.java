package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.sqlite.Statement;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// What stands in the database for a replicated table beside its rows: its clock table, triggers,
/// and its entries among tables and columns. Whoever writes here has [Tables] read again.
public final class ReplicationObjects {
  // What stands in `__vg_column.present`.
  public static final long ABSENT = 0;
  static final long PRESENT = 1;

  /// Present, and some of what was written to it is in the attic: see [ReplicatedTable].
  public static final long ALTERED = 2;

  private final EngineSql sql;
  private final Tables tables;

  public ReplicationObjects(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  /// Writes a table down, without columns.
  ///
  /// @return its id
  public int addTable(String name, int keyColumns, int originals, boolean present) {
    sql.get(
            "INSERT INTO __vg_table(name, key_columns, originals, present) "
                + "VALUES (?1, ?2, ?3, ?4)")
        .bindText(1, name)
        .bindLong(2, keyColumns)
        .bindLong(3, originals)
        .bindLong(4, present ? 1 : 0)
        .run();
    return (int) sql.connection().lastInsertRowid();
  }

  /// Makes an absent table of which nothing but the name is known.
  public void addAbsent(String name, int keyColumns) {
    int id = addTable(name, keyColumns, 0, false);
    List<String> keys = IntStream.range(0, keyColumns).mapToObj(i -> "k" + i).toList();
    List<KeyNormalization> forms = Collections.nCopies(keyColumns, KeyNormalization.EXACT);
    var table =
        new ReplicatedTable(
            id,
            name,
            keys,
            forms,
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

  public void setTable(int id, int originals, boolean present) {
    sql.get("UPDATE __vg_table SET originals = ?2, present = ?3 WHERE id = ?1")
        .bindLong(1, id)
        .bindLong(2, originals)
        .bindLong(3, present ? 1 : 0)
        .run();
  }

  public void addColumn(int table, long id, String name, boolean present) {
    sql.get("INSERT INTO __vg_column(tbl, id, name, present) VALUES (?1, ?2, ?3, ?4)")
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

  /// Has originals looked for in the attic from now on.
  public void setAltered(int table, int column) {
    sql.get("UPDATE __vg_column SET present = " + ALTERED + " WHERE tbl = ?1 AND id = ?2")
        .bindLong(1, table)
        .bindLong(2, column)
        .run();
    Layout.noteOriginals(sql);
  }

  /// Writes down which columns of a table may have originals in the attic: those that have some
  /// now, and some others.
  ///
  /// @return whether any may
  public boolean findAltered(int table, List<String> others) {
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
    Statement row =
        sql.get(
            "SELECT EXISTS(SELECT 1 FROM __vg_column WHERE tbl = ?1 "
                + "AND present = "
                + ALTERED
                + ")");
    row.bindLong(1, table).step();
    boolean any = row.columnLong(0) != 0;
    row.reset();
    if (any) {
      Layout.noteOriginals(sql);
    }
    return any;
  }

  public void dropColumns(int table) {
    sql.get("DELETE FROM __vg_column WHERE tbl = ?1").bindLong(1, table).run();
  }

  public long columnCount(int table) {
    Statement row = sql.get("SELECT count(*) FROM __vg_column WHERE tbl = ?1");
    row.bindLong(1, table).step();
    long count = row.columnLong(0);
    row.reset();
    return count;
  }

  /// Makes the triggers that keep the clocks.
  public void arm(ReplicatedTable table) {
    var text = new TableSql(table);
    text.createTriggers().forEach(sql.connection()::exec);
    if (tables.haveOthersTriggers()) {
      sql.connection().exec(text.createKeeper());
    }
  }

  /// Makes all our triggers anew.
  public void rearm() {
    for (ReplicatedTable table : tables.present()) {
      disarm(table);
      arm(table);
    }
  }

  /// Makes our triggers anew where others were made after them. SQLite fires the newest first,
  /// and ours must note what was done to a row before a trigger of others does more to it. And
  /// where there are triggers of others at all, each table needs its keeper.
  public void armLast() {
    var armed = new TreeSet<String>();
    var behind = new TreeSet<String>();
    var kept = new TreeSet<String>();
    try (Statement rows =
        sql.connection()
            .prepare(
                "SELECT name, tbl_name FROM sqlite_schema "
                    + "WHERE type = 'trigger' ORDER BY rowid")) {
      while (rows.step()) {
        String trigger = Objects.requireNonNull(rows.columnText(0));
        String table = Names.lowerAscii(Objects.requireNonNull(rows.columnText(1)));
        if (Names.isKeeper(trigger)) {
          kept.add(table);
        } else if (Names.keepsClocks(trigger)) {
          armed.add(table);
        } else if (armed.contains(table)) {
          behind.add(table);
        }
      }
    }
    for (ReplicatedTable table : tables.present()) {
      String name = Names.lowerAscii(table.name());
      if (behind.contains(name) || tables.haveOthersTriggers() && !kept.contains(name)) {
        disarm(table);
        arm(table);
      }
    }
  }

  /// Takes the triggers away: from now on nobody notices writes.
  public void disarm(ReplicatedTable table) {
    for (String trigger : Names.triggersOf(table.name())) {
      sql.connection().exec("DROP TRIGGER IF EXISTS " + quoted(trigger));
    }
    sql.connection().exec("DROP TRIGGER IF EXISTS " + quoted(Names.keeperOf(table.name())));
  }

  /// Makes the views of what the schema has now.
  public void views() {
    ChangesView.create(sql.connection(), List.copyOf(tables.present()));
  }

  public void dropViews() {
    ChangesView.drop(sql.connection());
  }
}
