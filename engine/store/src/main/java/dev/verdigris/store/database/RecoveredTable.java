package dev.verdigris.store.database;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A table as both a backup and the current database have it. The table and its columns are matched
/// by identity, which follows renames, and otherwise by name, as after the table was recreated.
final class RecoveredTable {
  private final EngineSql backupSql;
  private final EngineSql currentSql;
  private final Tables currentTables;
  private final ReplicatedTable backup;
  private final ReplicatedTable current;
  private final boolean isDropped;
  private final String selectBackupRow;
  private final String selectCurrentRow;

  /// The IDs of the backup's columns, including those in shadow storage that no DDL has dropped.
  /// The drop of a table drops all its columns, so it has them all.
  private final List<Integer> backupColumns;

  /// The backup's column ID for each current column ID that has one.
  private final SortedMap<Integer, Integer> sourceColumns = new TreeMap<>();

  /// The current IDs of the columns for which a compared row of the backup has had no value.
  private final BitSet unwrittenColumns = new BitSet();

  private RecoveredTable(
      EngineSql backupSql,
      Tables backupTables,
      ReplicatedTable backup,
      EngineSql currentSql,
      Tables currentTables,
      ReplicatedTable current) {
    this.backupSql = backupSql;
    this.backup = backup;
    var drops = new DropMarks(backupSql, backupTables);
    this.isDropped = !backup.isPresent() && drops.tables().contains(backup.identity());
    this.backupColumns =
        IntStream.range(0, backup.columns().size())
            .filter(column -> isDropped || drops.of(backup, column) == null)
            .filter(column -> !backup.columns().get(column).equals(ReplicationObjects.FREE_COLUMN))
            .boxed()
            .toList();
    this.currentSql = currentSql;
    this.currentTables = currentTables;
    this.current = current;
    this.selectBackupRow = new TableSql(backup).selectRowAndClock();
    this.selectCurrentRow = new TableSql(current).selectRowAndClock();
    if (isDropped) {
      SchemaView.readLastColumnNames(backupSql, backup.identity())
          .forEach((identity, name) ->
              matchColumns((from, to) ->
                  backup.columnIdentity(from).equals(identity)
                      && name.equalsIgnoreCase(current.columns().get(to))));
    } else if (backup.identity().equals(current.identity())) {
      matchColumns((from, to) -> backup.columnIdentity(from).equals(current.columnIdentity(to)));
    }
    matchColumns(
        (from, to) -> backup.columns().get(from).equalsIgnoreCase(current.columns().get(to)));
  }

  /// @param name the table's current name
  /// @param dropped see [TableRecovery.Request]
  /// @throws IllegalArgumentException if either database lacks the table, or the keys differ
  static RecoveredTable match(
      EngineSql backupSql, EngineSql currentSql, String name, @Nullable String dropped) {
    var currentTables = new Tables(currentSql);
    currentTables.refresh();
    var backupTables = new Tables(backupSql);
    backupTables.refresh();
    ReplicatedTable current = BlameReader.requireTable(currentTables, name);
    ReplicatedTable backup =
        dropped == null
            ? findInBackup(backupSql, backupTables, current)
            : requireDropped(backupSql, backupTables, dropped, current);
    if (backup == null) {
      throw new IllegalArgumentException(
          "the backup has no table '" + name + "'; use a backup that contains it");
    }
    if (backup.isPresent()
        && (!backup.keyAffinities().equals(current.keyAffinities())
            || !backup.normalizations().equals(current.normalizations()))) {
      throw new IllegalArgumentException(
          "the primary key of table '%s' is (%s) in the backup and (%s) now, and they differ in length, type or collation; copy the rows with SQL instead"
              .formatted(
                  name, String.join(", ", backup.keys()), String.join(", ", current.keys())));
    }
    return new RecoveredTable(backupSql, backupTables, backup, currentSql, currentTables, current);
  }

  /// Prefers a table that the backup's schema has to one that it has only in shadow storage.
  private static @Nullable ReplicatedTable findInBackup(
      EngineSql sql, Tables tables, ReplicatedTable current) {
    ReplicatedTable same = tables.findByIdentity(current.identity(), current.keys().size());
    if (same != null && same.isPresent()) {
      return same;
    }
    ReplicatedTable named = BlameReader.findTable(tables, current.name());
    if (named != null || same == null) {
      return named;
    }
    return new DropMarks(sql, tables).tables().contains(same.identity()) ? null : same;
  }

  private static ReplicatedTable requireDropped(
      EngineSql sql, Tables tables, String identity, ReplicatedTable current) {
    var drops = new DropMarks(sql, tables);
    Set<String> dropped = drops.tables();
    List<ReplicatedTable> candidates =
        tables.all().stream()
            .filter(table -> !table.isPresent() && dropped.contains(table.identity()))
            .filter(
                table -> table.keys().size() == current.keys().size() && drops.hasLiveRows(table))
            .toList();
    return candidates.stream()
        .filter(table -> table.identity().equals(identity))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the backup has no rows of a dropped table '%s' with as many key columns as table '%s'; it has such rows of: %s"
                    .formatted(
                        identity,
                        current.name(),
                        candidates.isEmpty()
                            ? "no table"
                            : candidates.stream()
                                .map(ReplicatedTable::identity)
                                .sorted()
                                .collect(Collectors.joining(", ")))));
  }

  private void matchColumns(BiPredicate<Integer, Integer> isSame) {
    for (int to : presentColumns(current)) {
      for (int from : backupColumns) {
        if (isSame.test(from, to) && !sourceColumns.containsValue(from)) {
          sourceColumns.putIfAbsent(to, from);
        }
      }
    }
  }

  private static List<Integer> presentColumns(ReplicatedTable table) {
    return IntStream.range(0, table.columns().size()).filter(table::hasColumn).boxed().toList();
  }

  ReplicatedTable current() {
    return current;
  }

  Tables currentTables() {
    return currentTables;
  }

  List<String> ignoredColumns() {
    return (isDropped ? backupColumns : presentColumns(backup))
        .stream()
            .filter(column -> !sourceColumns.containsValue(column))
            .map(backup.columns()::get)
            .toList();
  }

  List<String> newColumns() {
    return presentColumns(current).stream()
        .filter(column -> !sourceColumns.containsKey(column))
        .map(current.columns()::get)
        .toList();
  }

  /// Returns the columns that the backup has only in shadow storage, and not for every row compared so
  /// far. Such a row showed the column's original default, which was lost with the table's definition.
  List<String> unwrittenColumns() {
    return unwrittenColumns.stream().mapToObj(current.columns()::get).toList();
  }

  /// Visits the keys of the backup's rows that match a condition.
  ///
  /// @throws IllegalArgumentException if the condition is invalid
  void forEachKey(@Nullable String where, Consumer<PackedKey> visitor) {
    List<String> keyNames = backup.isPresent() ? backup.keys() : current.keys();
    String keys = Names.quotedList(keyNames);
    String query =
        "SELECT %s FROM %s WHERE %s ORDER BY %s"
            .formatted(keys, backupRows(keyNames), where == null ? "true" : condition(where), keys);
    // Otherwise a misspelled column in double quotes would be a string, and could match all rows.
    backupSql.connection().set(Setting.DOUBLE_QUOTED_STRINGS, false);
    try (Statement rows = prepare(query, where)) {
      while (rows.step()) {
        visitor.accept(current.normalizeKey(SqlValues.read(rows, 0, keyNames.size())));
      }
    }
  }

  /// Returns a table or subquery with the backup's rows.
  private String backupRows(List<String> keyNames) {
    String name = Names.quoted(backup.name());
    List<Integer> shadowed = backupColumns.stream().filter(id -> !backup.hasColumn(id)).toList();
    return backup.isPresent() && shadowed.isEmpty()
        ? name
        : "(" + new TableSql(backup).selectWithShadowColumns(keyNames, shadowed) + ") " + name;
  }

  private Statement prepare(String query, @Nullable String where) {
    try {
      return backupSql.connection().prepare(query);
    } catch (SqliteException e) {
      throw invalidCondition(String.valueOf(where), e.message());
    }
  }

  private static String condition(String where) {
    try {
      Expression condition = Sql.parseExpression(where);
      condition.walk(node -> {
        if (node instanceof Expression.Parameter) {
          throw invalidCondition(where, "it has a parameter");
        }
        return true;
      });
      return condition.sql();
    } catch (MalformedSqlException e) {
      throw invalidCondition(where, String.valueOf(e.getMessage()));
    }
  }

  private static IllegalArgumentException invalidCondition(String where, String problem) {
    return new IllegalArgumentException(
        "the condition `"
            + where
            + "` is invalid: "
            + problem
            + "; write an SQL expression over the backup's columns");
  }

  /// Compares a row of the backup with the current one.
  ///
  /// @return the IDs of the current columns that differ, which are all if the row is missing, or
  ///     null if the rows are the same
  @Nullable BitSet differingColumns(PackedKey key) {
    Map<Integer, SqlValue> now = read(currentSql, current, selectCurrentRow, key);
    var differing = new BitSet();
    backupValues(key)
        .forEach((column, value) ->
            differing.set(column, now == null || !value.equals(now.get(column))));
    return now != null && differing.isEmpty() ? null : differing;
  }

  /// Returns the values of a row of the backup, by current column ID.
  SortedMap<Integer, SqlValue> backupValues(PackedKey key) {
    Map<Integer, SqlValue> row = read(backupSql, backup, selectBackupRow, key);
    if (row == null) {
      throw new IllegalArgumentException(
          "the backup is damaged: the row with key "
              + Keys.values(key)
              + " has no clock; use another backup");
    }
    var values = new TreeMap<Integer, SqlValue>();
    sourceColumns.forEach((to, from) -> {
      if (row.containsKey(from)) {
        values.put(to, row.get(from));
      } else {
        unwrittenColumns.set(to);
      }
    });
    return values;
  }

  /// Returns a row's values by column ID, or null if it does not exist. These are the written values
  /// and not their placeholders, unless the column itself would reject or convert them. An absent column
  /// that was never written has no value.
  private static @Nullable Map<Integer, SqlValue> read(
      EngineSql sql, ReplicatedTable table, String select, PackedKey key) {
    var values = new HashMap<Integer, SqlValue>();
    Statement row = KeyBinder.bind(sql.get(select), key);
    try {
      if (!row.step()) {
        return null;
      }
      var clock = new ClockRow();
      clock.read(table, row, 0);
      if (!clock.isAlive()) {
        return null;
      }
      for (int column = 0; column < table.columns().size(); column++) {
        SqlValue value = SqlValues.read(row, ClockRow.COLUMNS + column);
        boolean isConverted = table.isAltered(column) && table.needsShadowStorage(column, value);
        if (table.hasColumn(column) || clock.cells().isPresent(column)) {
          values.put(column, isConverted ? visibleValue(sql, table, column, key) : value);
        }
      }
      return values;
    } finally {
      row.reset();
    }
  }

  private static SqlValue visibleValue(
      EngineSql sql, ReplicatedTable table, int column, PackedKey key) {
    String query = new TableSql(table).selectOfRow(Names.quoted(table.columns().get(column)));
    return sql.queryByKey(query, key).firstOr(SqlValue.NULL, row -> SqlValues.read(row, 0));
  }
}
