package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The list of conflicts that nobody has settled yet: a table that clients read and follow, and
/// only this writes.
///
/// It is the node's own and follows from what is merged: nodes that hold the same have the same
/// list. Rows are in it as people read them and, in `pk` and `other_pk`, as keys are packed.
public final class Conflicts {
  private static final String FROM = " FROM " + Names.CONFLICTS;

  private final EngineSql sql;
  private final Tables tables;
  private final List<RowKey> touched = new ArrayList<>();

  public Conflicts(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  /// Makes the list if there is none, and the schema changes. To be called when a table gets a
  /// promise that several nodes can break together.
  public void create() {
    if (tables.haveConflicts()) {
      return;
    }
    sql.connection()
        .exec(
            "CREATE TABLE "
                + Names.CONFLICTS
                + "(kind TEXT NOT NULL, "
                + "table_name TEXT NOT NULL, \"key\", columns TEXT NOT NULL, value, "
                + "other_table TEXT NOT NULL, other_key, since TEXT NOT NULL, pk BLOB NOT NULL, "
                + "other_pk BLOB NOT NULL, PRIMARY KEY (kind, table_name, pk, columns)) "
                + "WITHOUT ROWID");
    sql.connection()
        .exec(
            "CREATE INDEX __vg_conflicts_other ON "
                + Names.CONFLICTS
                + "(kind, other_table, other_pk)");
    Layout.notePromises(sql);
    tables.load();
  }

  /// Whether there is none of any kind. SQLite is asked only if there is a list.
  public boolean isEmpty() {
    return !tables.haveConflicts() || sql.number("SELECT EXISTS(SELECT 1" + FROM + ")") == 0;
  }

  /// The columns of a promise as the list names them.
  public static String columns(List<String> names) {
    return names.stream()
        .map(name -> name.contains(",") ? Names.quoted(name) : name)
        .collect(Collectors.joining(", "));
  }

  /// Puts a conflict into the list, in the place of one that the row has over the same columns.
  ///
  /// @param values what was written to the columns
  /// @param since the time of a write, so that it can be the same on all nodes
  public void put(Conflict conflict, List<SqlValue> values, Timestamp since) {
    Statement put =
        bind(
            sql.get(
                "INSERT OR REPLACE INTO "
                    + Names.CONFLICTS
                    + "(kind, "
                    + "table_name, pk, columns, other_table, other_pk, \"key\", value, other_key, "
                    + "since) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, "
                    + "strftime('%Y-%m-%d %H:%M:%f', ?10, 'unixepoch'))"),
            conflict.kind(),
            conflict.row());
    put.bindText(4, conflict.columns())
        .bindText(5, conflict.other().table())
        .bindBlob(6, conflict.other().key().bytes());
    SqlValues.bind(put, 7, shown(Keys.values(conflict.row().key())));
    SqlValues.bind(put, 8, shown(values));
    SqlValues.bind(put, 9, shown(Keys.values(conflict.other().key())));
    put.bindDouble(10, since.unixMillis() / 1_000.0).run();
    touch(conflict);
  }

  /// Notes that a row of peers had to be written without its values of a unique key, since
  /// another row has them: it waits for itself until [Uniqueness] looks at it.
  public static void expect(EngineSql sql, RowKey row, UniqueKey unique) {
    bind(
            sql.get(
                "INSERT OR REPLACE INTO "
                    + Names.CONFLICTS
                    + "(kind, table_name, pk, "
                    + "other_table, other_pk, columns, since) VALUES (?1, ?2, ?3, ?2, ?3, ?4, '')"),
            Kind.UNIQUE,
            row)
        .bindText(4, columns(unique.columns()))
        .run();
  }

  /// One value as it is, so that it can be compared with a column; several as a text.
  private static SqlValue shown(List<SqlValue> values) {
    return values.size() == 1
        ? values.getFirst()
        : SqlValue.of(values.stream().map(SqlValue::toString).collect(Collectors.joining(", ")));
  }

  /// Has the list know a table by another name.
  public void rename(String from, String to) {
    sql.get(
            "UPDATE "
                + Names.CONFLICTS
                + " SET table_name = ?2, other_table = ?2 "
                + "WHERE table_name = ?1")
        .bindText(1, from)
        .bindText(2, to)
        .run();
  }

  /// In SQL: a condition that follows others, and leaves out rows of a table that may not show
  /// what was written.
  ///
  /// @param pk the packed key of the row
  public String unlessUnique(String table, String pk) {
    return tables.haveConflicts()
        ? " AND "
            + pk
            + " NOT IN (SELECT pk"
            + FROM
            + " WHERE "
            + "kind = 'unique' AND table_name = "
            + Names.literal(table)
            + ")"
        : "";
  }

  /// Has a row wait for another one.
  void redirect(Conflict conflict, RowKey other) {
    Statement update =
        bind(
            sql.get(
                "UPDATE "
                    + Names.CONFLICTS
                    + " SET other_table = ?5, other_pk = ?6, other_key = ?7 WHERE kind = ?1 AND"
                    + " table_name = ?2 AND pk = ?3 AND columns = ?4"),
            conflict.kind(),
            conflict.row());
    update
        .bindText(4, conflict.columns())
        .bindText(5, other.table())
        .bindBlob(6, other.key().bytes());
    SqlValues.bind(update, 7, shown(Keys.values(other.key()))).run();
    touch(conflict);
  }

  /// Takes a conflict off the list.
  public void remove(Conflict conflict) {
    bind(
            sql.get(
                "DELETE"
                    + FROM
                    + " WHERE kind = ?1 AND table_name = ?2 AND pk = ?3 "
                    + "AND columns = ?4"),
            conflict.kind(),
            conflict.row())
        .bindText(4, conflict.columns())
        .run();
    touch(conflict);
  }

  /// How many there are, as far as that is no more than `max`.
  public long count(Kind kind, long max) {
    Statement row = sql.get("SELECT count(*) FROM (SELECT 1" + FROM + " WHERE kind = ?1 LIMIT ?2)");
    row.bindText(1, kind.text()).bindLong(2, max).step();
    long count = row.columnLong(0);
    row.reset();
    return count;
  }

  /// Those that a row has.
  public List<Conflict> of(Kind kind, RowKey row) {
    return read(kind, bind(sql.get(select("table_name = ?2 AND pk = ?3")), kind, row));
  }

  /// Those that wait for a row.
  public List<Conflict> waitingFor(Kind kind, RowKey other) {
    return read(kind, bind(sql.get(select("other_table = ?2 AND other_pk = ?3")), kind, other));
  }

  /// Those that the rows of a table have.
  public List<Conflict> ofTable(Kind kind, String table) {
    return !tables.haveConflicts()
        ? List.of()
        : read(
            kind, sql.get(select("table_name = ?2")).bindText(1, kind.text()).bindText(2, table));
  }

  /// All of a kind.
  public List<Conflict> all(Kind kind) {
    return read(kind, sql.get(select("true")).bindText(1, kind.text()));
  }

  /// Some of a kind, in an order that stays the same.
  ///
  /// @param after null to begin
  /// @param until since when they must be there, in milliseconds since 1970
  public List<Conflict> next(Kind kind, @Nullable Conflict after, long until, int max) {
    Statement rows =
        sql.get(
            select(
                    "(table_name, pk, columns) > (?2, ?3, ?4) AND "
                        + "since <= strftime('%Y-%m-%d %H:%M:%f', ?5, 'unixepoch')")
                + " LIMIT ?6");
    rows.bindText(1, kind.text())
        .bindText(2, after == null ? "" : after.row().table())
        .bindBlob(3, after == null ? new byte[0] : after.row().key().bytes())
        .bindText(4, after == null ? "" : after.columns())
        .bindDouble(5, until / 1_000.0)
        .bindLong(6, max);
    return read(kind, rows);
  }

  private static String select(String condition) {
    return "SELECT table_name, pk, columns, other_table, other_pk"
        + FROM
        + " WHERE kind = ?1 AND "
        + condition
        + " ORDER BY table_name, pk, columns";
  }

  private static Statement bind(Statement statement, Kind kind, RowKey row) {
    return statement
        .bindText(1, kind.text())
        .bindText(2, row.table())
        .bindBlob(3, row.key().bytes());
  }

  private static List<Conflict> read(Kind kind, Statement rows) {
    var found = new ArrayList<Conflict>();
    while (rows.step()) {
      found.add(
          new Conflict(
              kind, row(rows, 0), Objects.requireNonNull(rows.columnText(2)), row(rows, 3)));
    }
    rows.reset();
    return found;
  }

  private static RowKey row(Statement row, int table) {
    return new RowKey(
        Objects.requireNonNull(row.columnText(table)),
        new PackedKey(Objects.requireNonNull(row.columnBlob(table + 1))));
  }

  private void touch(Conflict conflict) {
    touched.add(
        new RowKey(
            Names.CONFLICTS,
            PackedKey.pack(
                List.of(
                    SqlValue.of(conflict.kind().text()),
                    SqlValue.of(conflict.row().table()),
                    new SqlValue.Blob(conflict.row().key().bytes()),
                    SqlValue.of(conflict.columns())))));
  }

  /// The rows of the list that were written since this was last asked.
  public List<RowKey> takeTouched() {
    List<RowKey> taken = List.copyOf(touched);
    touched.clear();
    return taken;
  }
}
