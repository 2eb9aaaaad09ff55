package dev.verdigris.crr;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.conflicts.Uniqueness;
import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.AlterationSql;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.RowExpressions;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TriggerSql;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.crr.tables.UnwrittenCells;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Applies schema changes to replicated tables, within the current transaction.
///
/// Nothing that a peer may still request is discarded. A dropped table or column keeps its clocks,
/// and its values move to shadow storage, where they are still merged and served, and from where
/// they are restored if it is added again. Clocks therefore do not depend on the schema, and
/// replicas with different schemas still agree on them.
public final class Alterations {
  /// The temporary name of a rebuilt table until it replaces the old one.
  public static final String REBUILT = Names.TABLE_PREFIX + "rebuilt";

  /// Returns the maximum number of key columns of a table.
  ///
  /// @param columns the number of non-key columns plus key columns that have a collation
  public static int keyColumnsMax(int columns) {
    return TriggerSql.keyColumnsMax(columns);
  }

  private final EngineSql sql;
  private final Tables tables;
  private final ReplicationObjects objects;
  private final ShadowValueRestorer shadowValues;
  private final Conflicts conflicts;
  private final Uniqueness uniqueness;

  Alterations(
      EngineSql sql,
      Tables tables,
      Sites sites,
      ReplicationObjects objects,
      Conflicts conflicts,
      Uniqueness uniqueness) {
    this.sql = sql;
    this.tables = tables;
    this.objects = objects;
    this.shadowValues = new ShadowValueRestorer(sql, sites, conflicts);
    this.conflicts = conflicts;
    this.uniqueness = uniqueness;
  }

  /// Must be called after altering one table and before altering the next.
  public void reloadTables() {
    tables.refresh();
  }

  /// Must be called after the last alteration, to recreate the objects that depend on all tables.
  public void finish() {
    objects.createViews();
    tables.refresh();
  }

  /// Starts replicating a table. Its existing rows are recorded as writes of the current local
  /// transaction. If the table was absent until now, its rows are restored from shadow storage, and
  /// it must then have no rows of its own.
  public void replicate(String name) {
    TableColumns tableColumns = TableColumns.of(sql, name);
    ReplicatedTable absent = tables.find(name, tableColumns.keys().size());
    if (absent == null) {
      startReplicating(name, tableColumns);
    } else {
      restoreTable(absent, tableColumns);
    }
  }

  private void startReplicating(String name, TableColumns tableColumns) {
    int id =
        objects.addTable(name, tableColumns.keys().size(), tableColumns.columns().size(), true);
    addColumns(id, tableColumns.columns());
    updateAlteredColumns(id, name);
    tables.load(id);
    ReplicatedTable table = tables.byId(id);
    exec(new TableSql(table).createClock());
    exec(new AlterationSql(table).backfill());
    objects.createTriggers(table);
  }

  private void restoreTable(ReplicatedTable absent, TableColumns tableColumns) {
    for (String key : tableColumns.keys()) {
      if (absent.columns().contains(key) && !tableColumns.columns().contains(key)) {
        throw new AlterationException(
            "peers write column '"
                + key
                + "' of table '"
                + absent.name()
                + "', which is part of the primary key on this node; use another table name, or the"
                + " primary key that the peers use");
      }
    }
    requireCompatibleKeys(absent, tableColumns);
    if (hasRow(absent.name()) && hasRow(absent.clock())) {
      throw new AlterationException(
          "table '"
              + absent.name()
              + "' has rows that are not replicated, and peers have already sent rows for a table"
              + " of that name; rename the table, apply the schema, and insert its rows again");
    }
    var columns = new ArrayList<>(tableColumns.columns());
    absent.columns().stream()
        .filter(column -> !tableColumns.columns().contains(column))
        .forEach(columns::add);
    var stillAbsent = new BitSet();
    stillAbsent.set(tableColumns.columns().size(), columns.size());
    var mayBeAltered = new BitSet();
    mayBeAltered.set(0, tableColumns.columns().size());
    var table =
        new ReplicatedTable(
            absent.id(),
            absent.name(),
            tableColumns.keys(),
            tableColumns.normalizations(),
            tableColumns.keyAffinities(),
            columns,
            columns.stream().map(tableColumns::storage).toList(),
            tableColumns.columns().size(),
            true,
            stillAbsent,
            mayBeAltered,
            absent.initialCausalLength());
    exec(new TableSql(table).createClock());
    prepareUniqueKeys(table.name());
    if (RowExpressions.of(sql, table.name()).canFail()) {
      conflicts.create(); // a row whose cells have not all arrived may need placeholders
    }
    shadowValues.restore(absent, table);
    exec("DROP TABLE " + quoted(absent.clock()));
    objects.setTable(table.id(), table.initialColumns(), true);
    objects.dropColumns(table.id());
    for (int column = 0; column < columns.size(); column++) {
      objects.addColumn(table.id(), column, columns.get(column), table.hasColumn(column));
    }
    updateAlteredColumns(table.id(), table.name());
    if (hasRow(table.name()) && !hasRow(table.clock())) {
      exec(new AlterationSql(table).backfill());
    }
    tables.load(table.id());
    uniqueness.resolve(table.name());
    objects.createTriggers(tables.byId(table.id()));
  }

  /// Rejects keys that cannot identify a row locally because peers wrote them under another
  /// collation or type.
  private void requireCompatibleKeys(ReplicatedTable absent, TableColumns tableColumns) {
    for (int i = 0; i < tableColumns.keys().size(); i++) {
      KeyNormalization normalization = tableColumns.normalizations().get(i);
      Affinity affinity = tableColumns.keyAffinities().get(i);
      if (normalization == KeyNormalization.EXACT && affinity == Affinity.NONE) {
        continue;
      }
      String key = quoted(absent.keys().get(i));
      try (Statement row =
          sql.connection()
              .prepare(
                  "SELECT "
                      + key
                      + " FROM "
                      + quoted(absent.clock())
                      + " WHERE "
                      + normalization.normalize(key)
                      + " IS NOT "
                      + key
                      + " OR "
                      + affinity.function()
                      + "("
                      + key
                      + ") LIMIT 1")) {
        if (row.step()) {
          throw new AlterationException(
              "peers have written the key "
                  + row.columnText(0)
                  + " into table '"
                  + absent.name()
                  + "', whose primary key has a different collation or type on those peers; use"
                  + " another table name, or the primary key that the peers use");
        }
      }
    }
  }

  private boolean hasRow(String table) {
    return sql.connection().query("SELECT 1 FROM " + quoted(table) + " LIMIT 1").exist();
  }

  /// Records which columns may have original values in shadow storage.
  ///
  /// @return whether there are any
  private boolean updateAlteredColumns(int table, String name) {
    return objects.updateAlteredColumns(
        table, prepareUniqueKeys(name).stream().map(UniqueKey::placeholderColumn).toList());
  }

  private List<UniqueKey> prepareUniqueKeys(String table) {
    List<UniqueKey> uniques = UniqueKeys.of(sql, table);
    if (!uniques.isEmpty()) {
      conflicts.create();
    }
    return uniques;
  }

  /// Creates or drops an index. If existing rows violate a new unique index, one row keeps each
  /// value and the others are listed as conflicts.
  public void changeIndex(String table, String statement) {
    ReplicatedTable indexed = Objects.requireNonNull(tables.find(table));
    List<UniqueKey> before = UniqueKeys.of(sql, table);
    sql.connection().prepare(statement).close(); // any later error is caused by the rows
    if (UniqueKeys.createsExtendedKey(Sql.parse(statement))) {
      DatabaseFormat.Feature.EXTENDED_METADATA.markUsed(sql);
    }
    try {
      exec(statement);
    } catch (SqliteException e) {
      if (!ForcedWrite.isRetryable(sql, e)) {
        throw e;
      }
      conflicts.create();
      // If an expression may fail on a placeholder, all rows are inserted again, which can hide
      // one.
      if (e.isUniqueViolation() && !RowExpressions.of(sql, table).canFail()) {
        UniqueKey added = uniqueKeyAddedBy(table, statement, before);
        withoutTriggers(indexed, () -> uniqueness.replaceDuplicates(table, added));
        exec(statement);
      } else {
        withoutTriggers(indexed, () -> createIndexWithPlaceholders(indexed, statement));
      }
    }
    if (!UniqueKeys.of(sql, table).equals(before)) {
      withoutTriggers(
          tables.byId(indexed.id()),
          () -> {
            updateAlteredColumns(indexed.id(), table);
            tables.load(indexed.id());
            uniqueness.onUniqueKeysChanged(table, before);
          });
    }
  }

  /// Creates an index that some rows prevent. Those rows are listed as conflicts.
  private void createIndexWithPlaceholders(ReplicatedTable table, String statement) {
    uniqueness.clearConflicts(table.name());
    shadowValues.reinsertRowsAfter(table, statement);
    updateAlteredColumns(table.id(), table.name());
    tables.load(table.id());
    uniqueness.resolve(table.name());
  }

  /// Returns the unique key that a statement would add.
  private UniqueKey uniqueKeyAddedBy(String table, String statement, List<UniqueKey> before) {
    try (Connection scratch = Connection.openMemory();
        var scratchSql = new EngineSql(scratch)) {
      sql.query(
              "SELECT sql FROM sqlite_schema WHERE tbl_name = ?1 "
                  + "AND type IN ('table', 'index') AND sql IS NOT NULL ORDER BY type DESC",
              table)
          .texts()
          .forEach(scratch::exec);
      scratch.exec(statement);
      return UniqueKeys.of(scratchSql, table).stream()
          .filter(unique ->
              before.stream()
                  .noneMatch(known ->
                      known.columns().equals(unique.columns())
                          && known.collations().equals(unique.collations())
                          && Objects.equals(known.condition(), unique.condition())))
          .findFirst()
          .orElseThrow();
    }
  }

  /// Runs `work` without firing any of the table's triggers.
  private void withoutTriggers(ReplicatedTable table, Runnable work) {
    Map<String, String> triggers = userTriggers(table);
    triggers.keySet().forEach(trigger -> exec("DROP TRIGGER " + quoted(trigger)));
    objects.dropTriggers(table);
    work.run();
    triggers.values().forEach(this::exec);
    objects.createTriggers(tables.byId(table.id())); // last, so that they fire first
  }

  private void addColumns(int table, List<String> names) {
    names.forEach(name -> objects.addColumn(table, objects.nextColumnId(table), name, true));
  }

  /// Registers the columns that were added to a table and restores their shadow values. No other
  /// row is modified.
  public void registerAddedColumns(ReplicatedTable table) {
    objects.dropTriggers(table);
    syncColumns(table);
    uniqueness.resolve(table.name());
    objects.createTriggers(tables.byId(table.id()));
  }

  /// Writes a value to each cell of a column that has never been written, as part of the current
  /// local transaction. User triggers do not fire.
  ///
  /// @param value an expression, which is evaluated for each row
  public void fillColumn(String name, String column, String value, UnwrittenCells.Scope scope) {
    ReplicatedTable table = Objects.requireNonNull(tables.find(name));
    withoutTriggers(
        table,
        () -> {
          objects.createTriggers(table);
          sql.withoutChecks(() ->
              exec(UnwrittenCells.fill(table, table.columns().indexOf(column), value, scope)));
          objects.dropTriggers(table);
          uniqueness.resolve(name);
        });
  }

  /// Records the table's current columns and restores the values of those that were absent.
  private void syncColumns(ReplicatedTable table) {
    List<String> current = TableColumns.of(sql, table.name()).columns();
    var restored = new ArrayList<Integer>();
    for (int column = 0; column < table.columns().size(); column++) {
      boolean present = current.contains(table.columns().get(column));
      if (present != table.hasColumn(column)) {
        objects.setColumn(table.id(), column, present);
        if (present) {
          restored.add(column);
        }
      }
    }
    var added = new ArrayList<>(current);
    added.removeAll(table.columns());
    addColumns(table.id(), added);
    tables.load(table.id());
    if (!restored.isEmpty()) {
      Map<String, String> triggers = userTriggers(table);
      triggers.keySet().forEach(trigger -> exec("DROP TRIGGER " + quoted(trigger)));
      var failed = new TreeSet<PackedKey>();
      for (int column : restored) {
        failed.addAll(shadowValues.restore(tables.byId(table.id()), column));
      }
      if (!failed.isEmpty()) {
        updateAlteredColumns(table.id(), table.name());
        tables.load(table.id());
        shadowValues.hide(tables.byId(table.id()), failed);
      }
      triggers.values().forEach(this::exec);
    }
    if (updateAlteredColumns(table.id(), table.name()) || table.hasAltered()) {
      tables.load(table.id());
    }
  }

  /// Rebuilds a table with different columns and the same key. Retained columns keep their clocks,
  /// and their values are converted to the new definitions. New and never-written cells get their
  /// [ImplicitDefault]. The table's indexes are dropped.
  ///
  /// @param create returns the `CREATE TABLE` statement for a given table name
  /// @throws AlterationException if existing rows do not fit
  public void rebuild(ReplicatedTable table, Function<String, String> create) {
    exec(create.apply(REBUILT));
    TableColumns tableColumns = TableColumns.of(sql, REBUILT);
    for (int column = 0; column < table.columns().size(); column++) {
      if (table.hasColumn(column)
          && !tableColumns.columns().contains(table.columns().get(column))) {
        exec(new AlterationSql(table).copyToShadowStorage(column));
      }
    }
    boolean isUnique = !prepareUniqueKeys(REBUILT).isEmpty();
    uniqueness.clearConflicts(table.name());
    if (!tryCopyRows(table, tableColumns, isUnique) || isUnique) {
      shadowValues.copyConflictingRows(table, REBUILT, tableColumns);
      conflicts.rename(REBUILT, table.name());
    }
    requireSameKeys(table);
    for (int column = 0; column < table.columns().size(); column++) {
      if (tableColumns.columns().contains(table.columns().get(column)) && table.hasColumn(column)) {
        shadowValues.retype(table, column, tableColumns.storage(table.columns().get(column)));
      }
    }
    Collection<String> triggers = userTriggers(table).values();
    objects.dropTriggers(table);
    objects.dropViews();
    exec("DROP TABLE " + quoted(table.name()));
    rename(REBUILT, table.name());
    syncColumns(table);
    uniqueness.resolve(table.name());
    triggers.forEach(this::exec);
    objects.createTriggers(tables.byId(table.id())); // last, so that they fire first
  }

  /// Copies rows to the rebuilt table with one statement.
  ///
  /// @return false if a generated column failed, so that rows may need placeholders
  private boolean tryCopyRows(ReplicatedTable table, TableColumns tableColumns, boolean isUnique) {
    try {
      exec(
          new AlterationSql(table)
              .copyRows(REBUILT, tableColumns, ImplicitDefault.of(sql, REBUILT), isUnique));
      return true;
    } catch (SqliteException e) {
      if (!ForcedWrite.isRetryable(sql, e) || !RowExpressions.of(sql, REBUILT).canFail()) {
        throw e;
      }
      conflicts.create();
      return false;
    }
  }

  /// Rejects a type change that converts a key, because the key would then identify a different row
  /// on peers.
  private void requireSameKeys(ReplicatedTable table) {
    String keys =
        table.keys().stream()
            .map(key -> quoted(key) + ", typeof(" + quoted(key) + ")")
            .collect(Collectors.joining(", "));
    try (Statement row =
        sql.connection()
            .prepare(
                "SELECT "
                    + keys
                    + " FROM "
                    + quoted(table.name())
                    + " t WHERE NOT "
                    + HiddenRows.isMarkedSql(table)
                    + " EXCEPT SELECT "
                    + keys
                    + " FROM "
                    + REBUILT)) {
      if (row.step()) {
        throw new AlterationException(
            "the key "
                + row.columnText(0)
                + " of table '"
                + table.name()
                + "' would be converted to a different value; create a table with another name");
      }
    }
  }

  /// Returns the definitions of the table's user triggers, by name. They must not fire during a
  /// schema change.
  private Map<String, String> userTriggers(ReplicatedTable table) {
    var triggers = new LinkedHashMap<String, String>();
    try (Statement rows =
        sql.connection()
            .prepare(
                "SELECT name, sql FROM sqlite_schema "
                    + "WHERE type = 'trigger' AND tbl_name = ?1 COLLATE NOCASE")) {
      rows.bindText(1, table.name());
      while (rows.step()) {
        String name = rows.requireText(0);
        if (!Names.maintainsClocks(name)) {
          triggers.put(name, rows.requireText(1));
        }
      }
    }
    return triggers;
  }

  /// Drops a table and moves all its rows to shadow storage.
  public void drop(ReplicatedTable table) {
    uniqueness.clearConflicts(table.name());
    // A successor of the same name may have another key.
    conflicts.removeAll(Conflict.Kind.REFERENCE, table.name());
    conflicts.removeAll(Conflict.Kind.EXPRESSION, table.name());
    for (int column = 0; column < table.columns().size(); column++) {
      if (table.hasColumn(column)) {
        exec(new AlterationSql(table).copyToShadowStorage(column));
      }
    }
    markAbsent(table);
    exec("DROP TABLE " + quoted(table.name()));
  }

  /// Marks a table as absent, leaving only its clocks.
  private void markAbsent(ReplicatedTable table) {
    for (int column = 0; column < table.columns().size(); column++) {
      objects.setColumn(table.id(), column, false);
    }
    objects.dropTriggers(table);
    objects.dropViews();
    rename(table.clock(), Names.clockOfAbsent(table.id()));
    objects.setTable(table.id(), table.initialColumns(), false);
    tables.load(table.id());
  }

  /// Changes the number of key columns of a table. The rows move to shadow storage under their old
  /// keys, where peers with the old schema can still update them. The current local transaction
  /// reinserts them under the new keys, including the hidden ones.
  ///
  /// @param create returns the `CREATE TABLE` statement for a given table name
  /// @throws AlterationException if existing rows do not fit, or two would have the same key
  public void rekey(ReplicatedTable table, Function<String, String> create) {
    exec(create.apply(REBUILT));
    TableColumns tableColumns = TableColumns.of(sql, REBUILT);
    var values = new LinkedHashMap<String, String>();
    List<String> before = allColumns(table.name());
    String isVisible = "t." + quoted(table.keys().getFirst()) + " IS NOT NULL";
    Map<String, ImplicitDefault> implicitDefaults = ImplicitDefault.of(sql, REBUILT);
    for (String name : tableColumns.all()) {
      ImplicitDefault fallback = Objects.requireNonNull(implicitDefaults.get(name));
      if (before.contains(name)) {
        String written = new TableSql(table).writtenValue(name);
        values.put(
            name,
            "CASE WHEN %s THEN %s ELSE %s END"
                .formatted(
                    isVisible,
                    tableColumns.storage(name).isRequired()
                        ? "ifnull(" + written + ", t." + quoted(name) + ")"
                        : written,
                    HiddenRows.valueSql(table, name, fallback, tableColumns.storage(name))));
      } else if (!tableColumns.keys().contains(name) && !fallback.isDefault()) {
        values.put(name, fallback.value());
      }
    }
    exec(
        "INSERT INTO "
            + REBUILT
            + "("
            + Names.quotedList(values.keySet())
            + ") SELECT "
            + String.join(", ", values.values())
            + new TableSql(table).fromClockAndRow()
            + " WHERE "
            + HiddenRows.presence(table, isVisible));
    Collection<String> triggers = userTriggers(table).values();
    drop(table);
    if (tables.find(table.name(), tableColumns.keys().size()) == null) {
      rename(REBUILT, table.name());
      replicate(table.name());
    } else {
      exec(create.apply(table.name()));
      replicate(table.name());
      syncWithRebuilt(table.name(), tableColumns);
      exec("DROP TABLE " + REBUILT);
    }
    triggers.forEach(this::exec);
    objects.ensureTriggersFireFirst();
  }

  private List<String> allColumns(String table) {
    return sql.query("SELECT name FROM pragma_table_xinfo(?1, 'main')", table).texts();
  }

  /// Makes the table match the rebuilt one through ordinary local writes, which replicate.
  private void syncWithRebuilt(String table, TableColumns tableColumns) {
    String keys = Names.quotedList(tableColumns.keys());
    String match =
        tableColumns.keys().stream()
            .map(key -> "r." + quoted(key) + " = " + quoted(table) + "." + quoted(key))
            .collect(Collectors.joining(" AND "));
    exec(
        "DELETE FROM "
            + quoted(table)
            + " WHERE NOT EXISTS (SELECT 1 FROM "
            + REBUILT
            + " r WHERE "
            + match
            + ")");
    List<String> all = tableColumns.all();
    String update =
        tableColumns.columns().isEmpty()
            ? "NOTHING"
            : "UPDATE SET "
                + tableColumns.columns().stream()
                    .map(column -> quoted(column) + " = excluded." + quoted(column))
                    .collect(Collectors.joining(", "));
    exec(
        "INSERT INTO "
            + quoted(table)
            + "("
            + Names.quotedList(all)
            + ") SELECT "
            + Names.quotedList(all)
            + " FROM "
            + REBUILT
            + " WHERE true ON CONFLICT("
            + keys
            + ") DO "
            + update);
  }

  /// Renames a table in legacy mode, in which SQLite does not rewrite user triggers and views. They
  /// must keep referring to whichever table finally has the name.
  public void rename(String from, String to) {
    exec("PRAGMA legacy_alter_table = ON");
    try {
      exec("ALTER TABLE " + quoted(from) + " RENAME TO " + quoted(to));
    } finally {
      exec("PRAGMA legacy_alter_table = OFF");
    }
  }

  private void exec(String statement) {
    sql.connection().exec(statement);
  }
}
