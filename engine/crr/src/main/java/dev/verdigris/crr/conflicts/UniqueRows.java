package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.PlaceholderRowWriter;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowExpressions;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKey.Resolution;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and writes the [unique key][UniqueKey] values of one table's rows.
final class UniqueRows {
  private static final ActorId NO_ACTOR = new ActorId(0, 0);

  private final EngineSql sql;
  private final Sites sites;
  private final ReplicatedTable table;
  private final TableSql tableSql;
  private final MergeSql mergeSql;
  private final Map<String, UniqueKey> uniques = new TreeMap<>();
  private final ClockRow clock = new ClockRow();

  /// Whether to use `OR FAIL`, which overrides the table's own `ON CONFLICT` clauses.
  private final boolean orFail;

  UniqueRows(EngineSql sql, Sites sites, ReplicatedTable table, List<UniqueKey> keys) {
    this.sql = sql;
    this.sites = sites;
    this.table = table;
    this.tableSql = new TableSql(table);
    this.mergeSql = new MergeSql(table);
    this.orFail =
        keys.stream().anyMatch(unique -> unique.resolution() != Resolution.LIST)
            || !keys.isEmpty() && RowExpressions.haveConflictClause(sql, table.name());
    keys.forEach(unique -> uniques.put(Conflicts.columns(unique.columns()), unique));
  }

  boolean isFor(ReplicatedTable other) {
    return table == other;
  }

  /// Returns the unique keys, by their column list as formatted in the conflicts table.
  Map<String, UniqueKey> uniques() {
    return uniques;
  }

  /// A live row's claim to the values of a unique key, with their writer and timestamp.
  ///
  /// @param values the original values of all columns of the unique key
  /// @param writtenAt when the last of them was written, or zero if none was
  record Claim(PackedKey row, List<SqlValue> values, Timestamp writtenAt, ActorId writer)
      implements Comparable<Claim> {
    /// Returns whether a value is NULL, in which case SQLite never treats the row as a duplicate.
    boolean hasNull() {
      return values.contains(SqlValue.NULL);
    }

    /// Returns whether this claim wins over another claim to the same values.
    boolean winsOver(Claim other, UniqueKey unique) {
      return winnerFirst(unique).compare(this, other) < 0;
    }

    static Comparator<Claim> winnerFirst(UniqueKey unique) {
      return unique.resolution() == Resolution.LATEST
          ? Comparator.reverseOrder()
          : Comparator.naturalOrder();
    }

    @Override
    public int compareTo(Claim other) {
      int order = writtenAt.compareTo(other.writtenAt);
      order = order != 0 ? order : writer.compareTo(other.writer);
      return order != 0 ? order : row.compareTo(other.row);
    }
  }

  /// Returns a row's claim, or null if the row does not exist or is hidden.
  @Nullable Claim claim(UniqueKey unique, PackedKey key) {
    return HiddenRows.isMarked(sql, table, key) ? null : readClaim(unique, key, false);
  }

  /// Returns all claims of a row, even if it is hidden, or null if it does not exist.
  @Nullable Contender contender(PackedKey key) {
    boolean isHidden = HiddenRows.isMarked(sql, table, key);
    var all = new ArrayList<Claim>();
    var claims = new LinkedHashMap<Contender.Entry, Claim>();
    for (UniqueKey unique : uniques.values()) {
      Claim claim = readClaim(unique, key, isHidden);
      if (claim == null) {
        return null;
      }
      all.add(claim);
      if (!claim.hasNull() && (isHidden ? appliesToHidden(unique, key) : appliesTo(unique, key))) {
        claims.put(entry(unique, claim.values()), claim);
      }
    }
    return new Contender(Collections.max(all), claims);
  }

  private Contender.Entry entry(UniqueKey unique, List<SqlValue> values) {
    var normalized = new ArrayList<SqlValue>();
    for (int i = 0; i < unique.columns().size(); i++) {
      Affinity affinity = affinity(unique.columns().get(i));
      normalized.add(unique.normalized(i, affinity.stored(sql, values.get(i))));
    }
    return new Contender.Entry(unique, normalized);
  }

  private @Nullable Claim readClaim(UniqueKey unique, PackedKey key, boolean isHidden) {
    Statement row = KeyBinder.bind(sql.get(tableSql.selectRowAndClock()), key);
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
      Timestamp latestTime = Timestamp.ZERO;
      ActorId latestWriter = NO_ACTOR;
      for (String name : unique.columns()) {
        int column = table.columns().indexOf(name);
        values.add(valueOf(name, key, row, isHidden));
        if (column >= 0 && cells.isPresent(column)) {
          Timestamp written = WriteTimes.ofVersion(sql, cells.site(column), cells.version(column));
          ActorId writer = sites.actor(cells.site(column));
          int order = written.compareTo(latestTime);
          if (order > 0 || order == 0 && writer.compareTo(latestWriter) > 0) {
            latestTime = written;
            latestWriter = writer;
          }
        }
      }
      return new Claim(key, values, latestTime, latestWriter);
    } finally {
      row.reset();
    }
  }

  /// Returns the value that counts for uniqueness: one that the column rejects counts as what the
  /// column shows in its place.
  ///
  /// @param row the result of [TableSql#selectRowAndClock], whose clock has been read
  private SqlValue valueOf(String name, PackedKey key, Statement row, boolean isHidden) {
    int column = table.columns().indexOf(name);
    if (column < 0 || isHidden && !clock.cells().isPresent(column)) {
      return table.keys().contains(name)
          ? Keys.values(key).get(table.keys().indexOf(name))
          : implicitDefault(name).read(sql, affinity(name));
    }
    return table
        .storages()
        .get(column)
        .accepted(sql, SqlValues.read(row, ClockRow.COLUMNS + column), () -> implicitDefault(name));
  }

  private ImplicitDefault implicitDefault(String column) {
    return Objects.requireNonNull(ImplicitDefault.of(sql, table.name()).get(column));
  }

  private Affinity affinity(String column) {
    return table.keys().contains(column)
        ? table.keyAffinities().get(table.keys().indexOf(column))
        : table.storages().get(table.columns().indexOf(column)).affinity();
  }

  /// Returns the row that currently shows these values under SQLite's comparison rules, or null.
  @Nullable PackedKey findOwner(UniqueKey unique, List<SqlValue> values) {
    var query = new StringBuilder("SELECT ");
    query
        .append(Names.quotedList(table.keys()))
        .append(" FROM ")
        .append(Names.quoted(table.name()));
    for (int i = 0; i < values.size(); i++) {
      query
          .append(i == 0 ? " WHERE " : " AND ")
          .append(unique.compared(i, Names.quoted(unique.columns().get(i))))
          .append(" = ")
          .append(unique.compared(i, "?" + (i + 1)));
    }
    return SqlValues.bind(sql.get(query + andCondition(unique)), 1, values).rows().first(this::key);
  }

  private static String andCondition(UniqueKey unique) {
    return unique.condition() == null ? "" : " AND (" + unique.condition() + ')';
  }

  /// Returns whether a key applies to a row, which a partial index may exclude.
  boolean appliesTo(UniqueKey unique, PackedKey key) {
    if (unique.condition() == null) {
      return true;
    }
    String isRow =
        String.join(
            " AND ", table.keys().stream().map(name -> Names.quoted(name) + " = ?").toList());
    String query =
        "SELECT 1 FROM " + Names.quoted(table.name()) + " WHERE " + isRow + andCondition(unique);
    return sql.queryByKey(query, key).exist();
  }

  /// Evaluates the condition of a partial index on the values of a hidden row. If it fails, the row
  /// can never be stored, and the key does not apply.
  private boolean appliesToHidden(UniqueKey unique, PackedKey key) {
    if (unique.condition() == null) {
      return true;
    }
    var stored = new LinkedHashMap<String, SqlValue>();
    Statement row = KeyBinder.bind(sql.get(tableSql.selectRowAndClock()), key);
    try {
      row.step();
      clock.read(table, row, 0);
      Stream.concat(table.keys().stream(), table.presentColumns().stream())
          .forEach(
              name -> stored.put(name, affinity(name).stored(sql, valueOf(name, key, row, true))));
    } finally {
      row.reset();
    }
    // The empty first half gives the values the collations of their columns.
    String query =
        "SELECT 1 FROM (SELECT %1$s FROM %2$s WHERE false UNION ALL SELECT %3$s) AS %2$s WHERE %4$s"
            .formatted(
                Names.quotedList(stored.keySet()),
                Names.quoted(table.name()),
                stored.entrySet().stream()
                    .map(cell -> parameterWithAffinity(affinity(cell.getKey()), cell.getValue()))
                    .collect(Collectors.joining(", ")),
                unique.condition());
    try (Statement matches = sql.connection().prepare(query)) {
      return SqlValues.bind(matches, 1, List.copyOf(stored.values())).step();
    } catch (SqliteException e) {
      if (ForcedWrite.isRetryable(sql, e)) {
        return false;
      }
      throw e;
    }
  }

  /// Returns a parameter that has the affinity, unless a cast to it would change the value.
  private static String parameterWithAffinity(Affinity affinity, SqlValue value) {
    boolean isKept =
        switch (affinity) {
          case NONE -> false;
          case TEXT -> value instanceof SqlValue.Text;
          case NUMERIC, REAL -> value instanceof SqlValue.Int || value instanceof SqlValue.Real;
        };
    return isKept ? "CAST(? AS " + affinity + ")" : "?";
  }

  /// Returns all but one row of each group with equal values.
  List<PackedKey> duplicates(UniqueKey unique) {
    String keys = Names.quotedList(table.keys());
    var partitionBy = new ArrayList<String>();
    var notNull = new ArrayList<String>();
    for (int i = 0; i < unique.columns().size(); i++) {
      String column = Names.quoted(unique.columns().get(i));
      partitionBy.add(unique.compared(i, column));
      notNull.add(column + " IS NOT NULL");
    }
    return sql.connection()
        .query(
            "SELECT * FROM (SELECT "
                + keys
                + ", row_number() OVER (PARTITION BY "
                + String.join(", ", partitionBy)
                + " ORDER BY "
                + keys
                + ") AS n FROM "
                + Names.quoted(table.name())
                + " WHERE "
                + String.join(" AND ", notNull)
                + andCondition(unique)
                + ") WHERE n > 1")
        .map(this::key);
  }

  private PackedKey key(Statement row) {
    return table.normalizeKey(SqlValues.read(row, 0, table.keys().size()));
  }

  /// Returns whether a row certainly shows a placeholder: its value is in shadow storage although
  /// the column could hold it.
  boolean hasPlaceholder(UniqueKey unique, PackedKey key) {
    int column = table.columns().indexOf(unique.placeholderColumn());
    String query = "SELECT value FROM __vg_attic WHERE tbl = ?1 AND key = ?2 AND col = ?3";
    return sql.query(query, table.id(), key.bytes(), column)
        .firstOr(false, row -> !table.needsShadowStorage(column, SqlValues.read(row, 0)));
  }

  /// Removes a row's shadow value if it is only the default of a cell that was never written.
  void dropShadowDefault(UniqueKey unique, PackedKey key) {
    int column = table.columns().indexOf(unique.placeholderColumn());
    Statement row = KeyBinder.bind(sql.get(tableSql.selectClock()), key);
    if (!clock.load(table, row) || !clock.cells().isPresent(column)) {
      bindAfterKey(mergeSql.deleteShadowValue(), key, SqlValue.of(column)).run();
    }
  }

  /// Restores a row's original value.
  ///
  /// @return false if a unique index or a generated column rejects it
  boolean restoreValue(UniqueKey unique, Claim claim) {
    int column = table.columns().indexOf(unique.placeholderColumn());
    SqlValue value = originalValue(unique, claim);
    var row = new RowKey(table.name(), claim.row());
    if (!tryWrite(() -> ForcedWrite.run(sql, row, () -> update(column, claim.row(), value)))) {
      return false;
    }
    if (hasPlaceholder(unique, claim.row())) {
      bindAfterKey(mergeSql.deleteShadowValue(), claim.row(), SqlValue.of(column)).run();
    }
    return true;
  }

  /// Replaces a row's value with a placeholder.
  ///
  /// @param attempt see [UniqueKey#placeholder]
  /// @return false, with nothing written, if an expression fails on it or none is free
  boolean setPlaceholder(UniqueKey unique, Claim claim, int attempt) {
    int column = table.columns().indexOf(unique.placeholderColumn());
    SqlValue value = originalValue(unique, claim);
    int[] next = {attempt};
    Supplier<Statement> update =
        () -> update(column, claim.row(), unique.placeholder(claim.row(), value, next[0]));
    var row = new RowKey(table.name(), claim.row());
    if (!tryWrite(() -> PlaceholderRowWriter.run(sql, row, update, () -> next[0]++))) {
      return false;
    }
    Statement put =
        bindAfterKey(mergeSql.putShadowValueIfAbsent(), claim.row(), SqlValue.of(column));
    SqlValues.bind(put, table.keys().size() + 2, value).run();
    return true;
  }

  /// Returns false if SQLite rejects or ignores the update of a row.
  private boolean tryWrite(Runnable update) {
    try {
      update.run();
      return sql.connection().changes() > 0;
    } catch (SqliteException e) {
      if (ForcedWrite.isRetryable(sql, e)) {
        return false;
      }
      throw e;
    }
  }

  /// Returns the row that shows one of a claim's possible placeholders, or null.
  @Nullable PackedKey findPlaceholderOwner(UniqueKey unique, Claim claim, int attempt) {
    return findOwner(unique, withPlaceholder(unique, claim, attempt));
  }

  /// Returns the index entries of the placeholders that a claim may keep and that no row shows, in
  /// order of preference.
  Stream<Contender.Entry> freePlaceholders(UniqueKey unique, Claim claim) {
    return IntStream.range(0, PlaceholderRowWriter.ATTEMPTS_MAX)
        .mapToObj(attempt -> withPlaceholder(unique, claim, attempt))
        .filter(values -> findOwner(unique, values) == null)
        .map(values -> entry(unique, values));
  }

  private static List<SqlValue> withPlaceholder(UniqueKey unique, Claim claim, int attempt) {
    var values = new ArrayList<>(claim.values());
    values.set(
        unique.columns().indexOf(unique.placeholderColumn()),
        unique.placeholder(claim.row(), originalValue(unique, claim), attempt));
    return values;
  }

  private static SqlValue originalValue(UniqueKey unique, Claim claim) {
    return claim.values().get(unique.columns().indexOf(unique.placeholderColumn()));
  }

  private Statement update(int column, PackedKey key, SqlValue value) {
    var columns = new BitSet();
    columns.set(column);
    return bindAfterKey(mergeSql.updateRow(columns, orFail), key, value);
  }

  private Statement bindAfterKey(String statement, PackedKey key, SqlValue value) {
    Statement bound = KeyBinder.bind(sql.get(statement), key);
    SqlValues.bind(bound, table.keys().size() + 1, value);
    return bound;
  }
}
