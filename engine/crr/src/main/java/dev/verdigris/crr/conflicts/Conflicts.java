package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Maintains the table of unresolved conflicts. Clients can query it and subscribe to it, but only
/// the engine writes it.
///
/// The table is local and derived from the merged data, so nodes with the same data list the same
/// conflicts. It identifies rows both in readable form and, in `pk` and `other_pk`, by packed key.
public final class Conflicts {
  private static final String FROM = " FROM " + Names.CONFLICTS;

  private final EngineSql sql;
  private final Tables tables;
  private final List<RowKey> touched = new ArrayList<>();
  private Set<Conflict> candidates = new LinkedHashSet<>();

  public Conflicts(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  /// Creates the table if it is missing, which changes the schema. Must be called when a table
  /// gains a constraint that concurrent writes can violate.
  ///
  /// Keys and values are declared `ANY` because PostgreSQL clients receive a column without a type
  /// as `bytea`. `STRICT` prevents `ANY` from converting text such as `'007'` to a number.
  public void create() {
    if (tables.haveConflicts()) {
      return;
    }
    sql.connection()
        .exec(
            "CREATE TABLE "
                + Names.CONFLICTS
                + "(kind TEXT NOT NULL, table_name TEXT NOT NULL, \"key\" ANY, columns TEXT NOT"
                + " NULL, value ANY, other_table TEXT NOT NULL, other_key ANY, since TEXT NOT NULL,"
                + " pk BLOB NOT NULL, other_pk BLOB NOT NULL, PRIMARY KEY (kind, table_name, pk,"
                + " columns)) STRICT, WITHOUT ROWID");
    sql.connection()
        .exec(
            "CREATE INDEX __vg_conflicts_other ON "
                + Names.CONFLICTS
                + "(kind, other_table, other_pk)");
    DatabaseFormat.Feature.CROSS_ROW_CONSTRAINTS.markUsed(sql);
    tables.load();
  }

  /// Returns whether there are no conflicts. It runs a query only if the table exists.
  public boolean isEmpty() {
    return !tables.haveConflicts() || sql.queryLong("SELECT EXISTS(SELECT 1" + FROM + ")") == 0;
  }

  /// Returns whether a conflict was stored or removed since the last [#takeTouched].
  public boolean haveChanged() {
    return !touched.isEmpty();
  }

  /// Formats a constraint's columns for the `columns` column.
  public static String columns(List<String> names) {
    return names.stream()
        .map(name -> name.contains(",") ? Names.quoted(name) : name)
        .collect(Collectors.joining(", "));
  }

  /// Stores a conflict, replacing any that the row has on the same columns.
  ///
  /// @param values the values written to the columns
  /// @param since the timestamp of a write, so that it can be the same on all nodes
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
    SqlValues.bind(put, 7, displayValue(Keys.values(conflict.row().key())));
    SqlValues.bind(put, 8, displayValue(values));
    SqlValues.bind(put, 9, displayValue(Keys.values(conflict.other().key())));
    put.bindDouble(10, since.unixMillis() / 1_000.0).run();
    touch(conflict);
  }

  /// Records that a remote row was written with a placeholder because another row has its unique
  /// values. The row is listed as conflicting with itself until [Uniqueness] resolves it.
  public static void addProvisional(EngineSql sql, RowKey row, UniqueKey unique) {
    addProvisional(sql, Kind.UNIQUE, row, columns(unique.columns()));
  }

  static void addProvisional(EngineSql sql, Kind kind, RowKey row, String columns) {
    bind(
            sql.get(
                "INSERT OR REPLACE INTO "
                    + Names.CONFLICTS
                    + "(kind, table_name, pk, "
                    + "other_table, other_pk, columns, since) VALUES (?1, ?2, ?3, ?2, ?3, ?4, '')"),
            kind,
            row)
        .bindText(4, columns)
        .run();
  }

  /// Returns a single value unchanged, so that it can be compared with a column, and several values
  /// as one string.
  public static SqlValue displayValue(List<SqlValue> values) {
    return values.size() == 1
        ? values.getFirst()
        : SqlValue.of(values.stream().map(SqlValue::toString).collect(Collectors.joining(", ")));
  }

  /// Updates the conflicts of a table that was renamed.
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

  /// Returns an SQL fragment, starting with `AND`, that excludes the rows of a table that have a conflict of this kind.
  ///
  /// @param pk an expression for the row's packed key
  public String excludeSql(Kind kind, String table, String pk) {
    return tables.haveConflicts()
        ? " AND "
            + pk
            + " NOT IN (SELECT pk"
            + FROM
            + " WHERE "
            + "kind = "
            + Names.literal(kind.text())
            + " AND table_name = "
            + Names.literal(table)
            + ")"
        : "";
  }

  /// Changes the row that a conflict is with.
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
    SqlValues.bind(update, 7, displayValue(Keys.values(other.key()))).run();
    touch(conflict);
  }

  /// Removes a conflict from the table.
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

  /// Removes a table's conflicts of one kind during a schema change, which refreshes all live
  /// queries.
  public void removeAll(Kind kind, String table) {
    if (tables.haveConflicts()) {
      sql.get("DELETE" + FROM + " WHERE kind = ?1 AND table_name = ?2")
          .bindText(1, kind.text())
          .bindText(2, table)
          .run();
    }
  }

  /// Returns whether there is a conflict of this kind.
  boolean isAnyListed(Kind kind) {
    return tables.haveConflicts() && count(kind, 1) > 0;
  }

  /// Counts the conflicts of a kind, up to `max`.
  public long count(Kind kind, long max) {
    return sql.query(
            "SELECT count(*) FROM (SELECT 1" + FROM + " WHERE kind = ?1 LIMIT ?2)",
            kind.text(),
            max)
        .number();
  }

  /// Returns the conflicts of a row.
  public List<Conflict> of(Kind kind, RowKey row) {
    return read(kind, bind(sql.get(select("table_name = ?2 AND pk = ?3")), kind, row));
  }

  /// Returns the conflicts that other rows have with this row.
  public List<Conflict> conflictingWith(Kind kind, RowKey other) {
    return read(kind, bind(sql.get(select("other_table = ?2 AND other_pk = ?3")), kind, other));
  }

  /// Returns the conflicts of all rows of a table.
  public List<Conflict> ofTable(Kind kind, String table) {
    return !tables.haveConflicts()
        ? List.of()
        : read(
            kind, sql.get(select("table_name = ?2")).bindText(1, kind.text()).bindText(2, table));
  }

  /// Returns all conflicts of a kind.
  public List<Conflict> all(Kind kind) {
    return read(kind, sql.get(select("true")).bindText(1, kind.text()));
  }

  /// Returns the next page of conflicts in a stable order.
  ///
  /// @param after the last conflict of the previous page, or null to start
  public List<Conflict> next(Kind kind, @Nullable Conflict after, int max) {
    if (!tables.haveConflicts()) {
      return List.of();
    }
    Statement rows = sql.get(select("(table_name, pk, columns) > (?2, ?3, ?4)") + " LIMIT ?5");
    rows.bindText(1, kind.text())
        .bindText(2, after == null ? "" : after.row().table())
        .bindBlob(3, after == null ? new byte[0] : after.row().key().bytes())
        .bindText(4, after == null ? "" : after.columns())
        .bindLong(5, max);
    return read(kind, rows);
  }

  public boolean isListed(Conflict conflict) {
    return of(conflict.kind(), conflict.row()).contains(conflict);
  }

  /// Notes a conflict that the current transaction has affected, and whose constraint has an action.
  public void addCandidate(Conflict conflict) {
    candidates.add(conflict);
  }

  /// Returns the candidates since the last call. Some may no longer be listed.
  public Set<Conflict> takeCandidates() {
    if (candidates.isEmpty()) {
      return Set.of();
    }
    Set<Conflict> taken = candidates;
    candidates = new LinkedHashSet<>();
    return taken;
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
    return rows.rows().map(row -> new Conflict(kind, row(row, 0), row.requireText(2), row(row, 3)));
  }

  private static RowKey row(Statement row, int table) {
    return new RowKey(
        row.requireText(table), new PackedKey(Objects.requireNonNull(row.columnBlob(table + 1))));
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

  /// Returns the rows of the conflicts table that changed since the last call.
  public List<RowKey> takeTouched() {
    List<RowKey> taken = List.copyOf(touched);
    touched.clear();
    return taken;
  }
}
