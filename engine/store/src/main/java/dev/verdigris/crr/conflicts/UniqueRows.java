package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.PlaceholderRowWriter;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKey.Choice;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rows of one table as far as its [unique keys][UniqueKey] go.
final class UniqueRows {
  private static final ActorId NOBODY = new ActorId(0, 0);

  private final EngineSql sql;
  private final Sites sites;
  private final ReplicatedTable table;
  private final TableSql text;
  private final Map<String, UniqueKey> uniques = new TreeMap<>();
  private final ClockRow clock = new ClockRow();

  /// Else the table itself would say what happens.
  private final boolean orFail;

  UniqueRows(EngineSql sql, Sites sites, ReplicatedTable table, List<UniqueKey> keys) {
    this.sql = sql;
    this.sites = sites;
    this.table = table;
    this.text = new TableSql(table);
    this.orFail = keys.stream().anyMatch(unique -> unique.choice() != Choice.LIST);
    keys.forEach(unique -> uniques.put(Conflicts.columns(unique.columns()), unique));
  }

  boolean areOf(ReplicatedTable which) {
    return table == which;
  }

  /// By their columns as the list of conflicts names them.
  Map<String, UniqueKey> uniques() {
    return uniques;
  }

  /// What a living row has of a unique key, as it was written, and who wrote it when.
  ///
  /// @param values of all its columns
  /// @param at when the last of them was written; zero if nobody has written any
  record Claim(PackedKey row, List<SqlValue> values, Timestamp at, ActorId by)
      implements Comparable<Claim> {
    /// Whether SQLite holds it for no duplicate of any.
    boolean isNone() {
      return values.contains(SqlValue.NULL);
    }

    /// Whether it comes before another with the same values.
    boolean precedes(Claim other, UniqueKey unique) {
      int order = compareTo(other);
      return unique.choice() == Choice.LATEST ? order > 0 : order < 0;
    }

    @Override
    public int compareTo(Claim other) {
      int order = at.compareTo(other.at);
      order = order != 0 ? order : by.compareTo(other.by);
      return order != 0 ? order : row.compareTo(other.row);
    }
  }

  /// Null if there is no such row.
  @Nullable Claim claim(UniqueKey unique, PackedKey key) {
    Statement row = KeyBinder.bind(sql.get(text.selectRowAndClock()), key);
    List<SqlValue> keyValues = Keys.values(key);
    try {
      if (!row.step()) {
        return null;
      }
      clock.read(table, row, 0);
      if (!clock.isAlive()) {
        return null;
      }
      PackedCells cells = clock.cells();
      var values = new ArrayList<SqlValue>();
      Timestamp at = Timestamp.ZERO;
      ActorId by = NOBODY;
      for (String name : unique.columns()) {
        int column = table.columns().indexOf(name);
        values.add(
            column < 0
                ? keyValues.get(table.keys().indexOf(name))
                : counted(column, SqlValues.read(row, ClockRow.COLUMNS + column)));
        if (column >= 0 && cells.isPresent(column)) {
          Timestamp written = timestamp(cells.site(column), cells.version(column));
          ActorId writer = sites.actor(cells.site(column));
          int order = written.compareTo(at);
          if (order > 0 || order == 0 && writer.compareTo(by) > 0) {
            at = written;
            by = writer;
          }
        }
      }
      return new Claim(key, values, at, by);
    } finally {
      row.reset();
    }
  }

  /// A NULL that is forbidden here counts as what is shown in its place.
  private SqlValue counted(int column, SqlValue value) {
    Storage storage = table.storages().get(column);
    return value instanceof SqlValue.Null && storage.isRequired()
        ? Objects.requireNonNull(
                ImplicitDefault.of(sql, table.name()).get(table.columns().get(column)))
            .read(sql, storage.affinity())
        : value;
  }

  /// Of a version that something in a row is left of, so that its log is there.
  private Timestamp timestamp(long site, long version) {
    Statement row = sql.get("SELECT ts FROM __vg_log WHERE site = ?1 AND version = ?2 LIMIT 1");
    try {
      return row.bindLong(1, site).bindLong(2, version).step()
          ? new Timestamp(row.columnLong(0))
          : Timestamp.ZERO;
    } finally {
      row.reset();
    }
  }

  /// The row that shows these values; null if none does. SQLite itself says what is equal.
  @Nullable PackedKey holder(UniqueKey unique, List<SqlValue> values) {
    var query = new StringBuilder("SELECT ");
    query
        .append(String.join(", ", table.keys().stream().map(Names::quoted).toList()))
        .append(" FROM ")
        .append(Names.quoted(table.name()));
    for (int i = 0; i < values.size(); i++) {
      query
          .append(i == 0 ? " WHERE " : " AND ")
          .append(Names.quoted(unique.columns().get(i)))
          .append(" = ?")
          .append(i + 1)
          .append(" COLLATE ")
          .append(unique.collations().get(i));
    }
    Statement row = sql.get(query.toString());
    for (int i = 0; i < values.size(); i++) {
      SqlValues.bind(row, i + 1, values.get(i));
    }
    try {
      return row.step() ? key(row) : null;
    } finally {
      row.reset();
    }
  }

  /// All rows but one of each that have the same values.
  List<PackedKey> duplicates(UniqueKey unique) {
    String keys = String.join(", ", table.keys().stream().map(Names::quoted).toList());
    var same = new ArrayList<String>();
    var given = new ArrayList<String>();
    for (int i = 0; i < unique.columns().size(); i++) {
      String column = Names.quoted(unique.columns().get(i));
      same.add(column + " COLLATE " + unique.collations().get(i));
      given.add(column + " IS NOT NULL");
    }
    var found = new ArrayList<PackedKey>();
    try (Statement row =
        sql.connection()
            .prepare(
                "SELECT * FROM (SELECT "
                    + keys
                    + ", row_number() OVER (PARTITION BY "
                    + String.join(", ", same)
                    + " ORDER BY "
                    + keys
                    + ") AS n FROM "
                    + Names.quoted(table.name())
                    + " WHERE "
                    + String.join(" AND ", given)
                    + ") WHERE n > 1")) {
      while (row.step()) {
        found.add(key(row));
      }
    }
    return found;
  }

  private PackedKey key(Statement row) {
    var key = new ArrayList<SqlValue>();
    for (int i = 0; i < table.keys().size(); i++) {
      key.add(SqlValues.read(row, i));
    }
    return table.nameOf(key);
  }

  /// Whether a row surely shows a stand-in: what was written is in the attic, though the column
  /// could hold it.
  boolean isHidden(UniqueKey unique, PackedKey key) {
    int column = table.columns().indexOf(unique.standIn());
    Statement kept =
        sql.get("SELECT value FROM __vg_attic WHERE tbl = ?1 AND key = ?2 " + "AND col = ?3");
    try {
      return kept.bindLong(1, table.id()).bindBlob(2, key.bytes()).bindLong(3, column).step()
          && !table.isForAttic(column, SqlValues.read(kept, 0));
    } finally {
      kept.reset();
    }
  }

  /// Takes out of the attic what a row shows by default, if nobody has written that.
  void forgetUnwritten(UniqueKey unique, PackedKey key) {
    int column = table.columns().indexOf(unique.standIn());
    Statement row = KeyBinder.bind(sql.get(text.selectClock()), key);
    boolean isWritten = false;
    if (row.step()) {
      clock.read(table, row, 0);
      isWritten = clock.cells().isPresent(column);
    }
    row.reset();
    if (!isWritten) {
      bindAfterKey(text.deleteCellFromAttic(), key, SqlValue.of(column)).run();
    }
  }

  /// Has a row show what was written.
  ///
  /// @return false if a trigger or a `CHECK` of this node does not let it
  boolean show(UniqueKey unique, Claim claim) {
    int column = table.columns().indexOf(unique.standIn());
    SqlValue value = written(unique, claim);
    try {
      update(column, claim.row(), value).run();
    } catch (SqliteException e) {
      if (e.isConstraint() && sql.connection().inTransaction()) {
        return false;
      }
      throw e;
    }
    if (isHidden(unique, claim.row())) {
      bindAfterKey(text.deleteCellFromAttic(), claim.row(), SqlValue.of(column)).run();
    }
    return true;
  }

  /// Has a row show a stand-in.
  ///
  /// @param attempt see [UniqueKey#standIn]
  void hide(UniqueKey unique, Claim claim, int attempt) {
    int column = table.columns().indexOf(unique.standIn());
    SqlValue value = written(unique, claim);
    Statement put = bindAfterKey(text.keepInAttic(), claim.row(), SqlValue.of(column));
    SqlValues.bind(put, table.keys().size() + 2, value).run();
    int[] next = {attempt};
    PlaceholderRowWriter.run(
        sql,
        () -> update(column, claim.row(), unique.standIn(claim.row(), value, next[0])),
        () -> next[0]++);
  }

  private static SqlValue written(UniqueKey unique, Claim claim) {
    return claim.values().get(unique.columns().indexOf(unique.standIn()));
  }

  private Statement update(int column, PackedKey key, SqlValue value) {
    var columns = new BitSet();
    columns.set(column);
    return bindAfterKey(text.updateRow(columns, orFail), key, value);
  }

  private Statement bindAfterKey(String statement, PackedKey key, SqlValue value) {
    Statement bound = KeyBinder.bind(sql.get(statement), key);
    SqlValues.bind(bound, table.keys().size() + 1, value);
    return bound;
  }
}
