package dev.verdigris.crr.merge;

import dev.verdigris.crdt.RowMerge;
import dev.verdigris.crr.conflicts.ConflictTable;
import dev.verdigris.crr.conflicts.ExpressionFailures;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.InputPlaceholders;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowExpressions;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.Change;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the row that is being merged to its table, and to shadow storage whatever the table
/// cannot hold. If SQLite rejects the row, it gets placeholders or is [hidden][HiddenRows].
///
/// If the table has no user triggers, rows are written with `OR FAIL`. SQLite then need not journal
/// pages to undo a failed statement, which is safe because the whole version is rolled back. `OR
/// FAIL` also overrides table conflict clauses that would silently skip a row or end the
/// transaction. It would override the conflict clauses in user triggers too, so with those it is
/// used only if a `UNIQUE` constraint would otherwise delete other rows, or if a generated
/// column has a conflict clause.
final class MergedRowWriter {
  /// The maximum number of column sets whose SQL is cached.
  private static final int COLUMN_SETS_MAX = 256;

  private final @Nullable Deletions deletions;
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final RowMerge row;
  private final TableSql tableSql;
  private final MergeSql mergeSql;
  private final Map<String, ImplicitDefault> implicitDefaults;
  private final UniquePlaceholders placeholders;
  private final boolean hasUserTriggers;
  private final boolean orFail;
  private final String deleteRow;
  private final Storage[] storages;
  private final Map<BitSet, String> inserts = newSqlCache();
  private final Map<BitSet, String> updates = newSqlCache();
  private final BitSet written = new BitSet();
  private PackedKey key = PackedKey.pack(List.of());

  /// The unique keys that the current row is known to have lost.
  private List<UniqueKey> lost = List.of();

  /// Null until a write has failed.
  private @Nullable RowExpressions expressions;

  /// The values that the current statement writes to the inputs, if it needs placeholders.
  private final Map<Integer, SqlValue> shownInputs = new HashMap<>();

  /// The written values of those inputs.
  private final Map<Integer, SqlValue> writtenInputs = new HashMap<>();

  /// @param deletions performs deletions, or null if no foreign key references the table
  MergedRowWriter(
      EngineSql sql, ReplicatedTable table, RowMerge row, @Nullable Deletions deletions) {
    this.deletions = deletions;
    this.sql = sql;
    this.table = table;
    this.row = row;
    this.tableSql = new TableSql(table);
    this.mergeSql = new MergeSql(table);
    this.implicitDefaults = ImplicitDefault.of(sql, table.name());
    this.placeholders = new UniquePlaceholders(sql, table);
    List<String> triggers = sql.triggersOn(table.name());
    this.hasUserTriggers = !triggers.stream().allMatch(Names::maintainsClocks);
    this.orFail =
        !hasUserTriggers
            || placeholders.haveResolution()
            || RowExpressions.haveConflictClause(sql, table.name());
    this.deleteRow = mergeSql.deleteRow(triggers.contains(Names.deleteGuardOf(table.name())));
    this.storages = table.storages().toArray(Storage[]::new);
  }

  private static Map<BitSet, String> newSqlCache() {
    return new LinkedHashMap<>() {
      private static final long serialVersionUID = 1;

      @Override
      protected boolean removeEldestEntry(Map.Entry<BitSet, String> eldest) {
        return size() > COLUMN_SETS_MAX;
      }
    };
  }

  boolean hasUserTriggers() {
    return hasUserTriggers;
  }

  /// Sets the key of the row that the other methods read and write.
  void select(PackedKey rowKey) {
    key = rowKey;
    // A row that changes only in shadow storage runs no statement that would reset these.
    placeholders.begin();
    writtenInputs.clear();
  }

  /// Inserts the rows whose clocks [NewRowRuns#insertClocks] has written.
  void insertNewRows(List<Change> changes, int from, int to) {
    int width = table.columns().size();
    written.clear();
    written.set(0, width);
    Statement insert = sql.get(insertSql());
    for (int i = from; i < to; i += width) {
      PackedKey rowKey = changes.get(i).key();
      KeyBinder.bind(insert, rowKey);
      for (int column = 0; column < width; column++) {
        SqlValues.bind(
            insert,
            rowKey.valueCount() + 1 + column,
            visibleValue(column, changes.get(i + column).value()));
      }
      try {
        insert.run();
      } catch (SqliteException e) {
        if (!ForcedWrite.isRetryable(sql, e)) {
          throw e;
        }
        insertConflicting(changes, i);
        continue;
      }
      placeholders.begin();
      if (table.hasAltered()) {
        key = rowKey;
        for (int column = 0; column < width; column++) {
          saveShadowValues(column, changes.get(i + column).value(), true);
        }
      }
    }
  }

  /// Inserts a row for [#insertNewRows] that violates a constraint.
  private void insertConflicting(List<Change> changes, int at) {
    key = changes.get(at).key();
    row.begin(table.columns().size());
    for (int column = 0; column < table.columns().size(); column++) {
      Change change = changes.get(at + column);
      row.merge(0, 0, column, change.value(), 1, change.causalLength());
    }
    insertRow();
  }

  /// Writes the result of the merge to the table and to shadow storage.
  void writeRow() {
    switch (row.write()) {
      case KEEP -> {}
      case INSERT -> insertRow();
      case UPDATE -> {
        collectWrittenColumns();
        if (written.isEmpty() || updateRow()) {
          saveShadowValues(false);
        } else {
          reinsertRow(List.of());
        }
      }
      case REPLACE -> {
        deleteRow();
        insertRow();
      }
      case DELETE -> deleteRow();
    }
  }

  /// Returns false, with nothing written, if the row is hidden or must be.
  private boolean updateRow() {
    if (!runWithValues(this::updateSql, false)
        || table.hasAltered()
            && sql.connection().changes() == 0
            && HiddenRows.isMarked(sql, table, key)) {
      return false;
    }
    requireNotIgnored();
    return true;
  }

  /// Removes the row and inserts it with all its written values, which hides or reveals it.
  ///
  /// @param lostKeys the unique keys for which the row must show a placeholder
  void reinsertRow(List<UniqueKey> lostKeys) {
    removeLiveRow();
    lost = lostKeys;
    try {
      insertRow();
    } finally {
      lost = List.of();
    }
  }

  void removeAndHideRow() {
    removeLiveRow();
    hideRow();
  }

  /// Removes the row and its shadow values, and makes all its written values the merge's result.
  private void removeLiveRow() {
    var values = new TreeMap<Integer, SqlValue>();
    for (int column = 0; column < row.columns(); column++) {
      if (row.columnVersion(column) != 0) {
        SqlValue value = row.written(column);
        values.put(column, value == null ? valueOf(column) : value);
      }
    }
    // The row is still alive, so no foreign key action may run.
    sql.withoutForeignKeys(() -> ForcedWrite.run(sql, rowKey(), () -> withKey(deleteRow)));
    withKey(tableSql.deleteShadowValues()).run();
    row.begin(table.columns().size());
    values.forEach((column, value) -> row.merge(0, 0, column, value, 1, 1));
  }

  void insertRow() {
    if (table.isPresent()) {
      collectWrittenColumns();
      boolean isStored;
      try {
        isStored = runWithValues(this::insertSql, true);
      } catch (SqliteException e) {
        if (e.extendedCode() != ResultCode.CONSTRAINT_PRIMARYKEY
            || !ForcedWrite.isRetryable(sql, e)) {
          throw e;
        }
        // The row exists although its clock says otherwise, so the file was altered. Parking the
        // version would also keep verification from ever judging the row.
        deleteRow();
        isStored = runWithValues(this::insertSql, true);
      }
      if (!isStored) {
        hideRow();
        return;
      }
      requireInserted();
    }
    saveShadowValues(true);
  }

  private void hideRow() {
    for (int column = 0; column < row.columns(); column++) {
      SqlValue value = row.written(column);
      if (value != null) {
        bindCell(mergeSql.putShadowValue(), column, value).run();
      }
    }
    HiddenRows.mark(sql, table, key);
    ExpressionFailures.addProvisional(sql, rowKey());
  }

  void deleteRow() {
    if (table.isPresent()) {
      Runnable delete = () -> ForcedWrite.run(sql, rowKey(), () -> withKey(deleteRow));
      if (deletions == null) {
        delete.run();
      } else {
        deletions.run(table, key, delete);
      }
      requireNotIgnored();
    }
    if (table.usesShadowStorage()) {
      withKey(tableSql.deleteShadowValues()).run();
    }
  }

  private void requireInserted() {
    if (!orFail && sql.connection().changes() == 0) {
      throw new RowIgnoredException(table.name());
    }
  }

  /// Throws if an update or deletion was ignored although the row exists.
  private void requireNotIgnored() {
    if (!orFail
        && sql.connection().changes() == 0
        && withKey(tableSql.selectPresence()).rows().exist()) {
      throw new RowIgnoredException(table.name());
    }
  }

  private void collectWrittenColumns() {
    written.clear();
    for (int column = 0; column < row.columns(); column++) {
      if (row.written(column) != null && table.hasColumn(column)) {
        written.set(column);
      }
    }
  }

  private String insertSql() {
    return cachedSql(inserts, chosen -> mergeSql.insertRow(chosen, implicitDefaults, orFail));
  }

  private String updateSql() {
    return cachedSql(updates, columns -> mergeSql.updateRow(columns, orFail));
  }

  /// Returns the SQL for the columns in `written`, building it on a cache miss.
  private String cachedSql(Map<BitSet, String> cache, Function<BitSet, String> build) {
    String statement = cache.get(written);
    if (statement == null) {
      var columns = (BitSet) written.clone();
      statement = build.apply(columns);
      cache.put(columns, statement);
    }
    return statement;
  }

  /// Runs the statement for the columns in `written`. If a generated column or an index expression
  /// fails, it retries with [InputPlaceholders].
  ///
  /// @param isNew whether the row is being inserted
  /// @return false, with nothing written, if the row must be [hidden][HiddenRows]
  private boolean runWithValues(Supplier<String> statement, boolean isNew) {
    SqliteException failure;
    try {
      runWithUniqueValues(statement, isNew);
      return true;
    } catch (SqliteException e) {
      failure = e;
    }
    if (!isUnstorable(failure)) {
      throw failure;
    }
    List<Integer> inputs = expressions().inputs().stream().map(table.columns()::indexOf).toList();
    requirePrepared(inputs.stream(), failure, false);
    try {
      runWithInputPlaceholders(inputs, statement, isNew);
      return true;
    } catch (SqliteException e) {
      if (!isUnstorable(e) || table.presentColumns().isEmpty()) {
        throw e;
      }
      requirePrepared(table.presentColumns().stream().map(table.columns()::indexOf), e, true);
      return false;
    }
  }

  /// Returns whether an expression has failed, or all placeholders of a unique key are taken.
  private boolean isUnstorable(SqliteException failure) {
    return ForcedWrite.isRetryable(sql, failure)
        && failure.extendedCode() != ResultCode.CONSTRAINT_PRIMARYKEY
        && (expressions().canFail() || failure.isUniqueViolation() && placeholders.areInUse());
  }

  private RowExpressions expressions() {
    if (expressions == null) {
      expressions = RowExpressions.of(sql, table.name());
    }
    return expressions;
  }

  private void requirePrepared(Stream<Integer> columns, SqliteException failure, boolean hidesRow) {
    if (!columns.allMatch(table::isAltered) || !ConflictTable.tableExists(sql)) {
      throw new UnstorableRowException(table.name(), failure, hidesRow);
    }
  }

  private void runWithInputPlaceholders(
      List<Integer> columns, Supplier<String> statement, boolean isNew) {
    var inputs = new ArrayList<InputPlaceholders.Input>();
    var originals = new HashMap<Integer, SqlValue>();
    for (int column : columns) {
      SqlValue value = row.written(column);
      if (value == null && row.columnVersion(column) != 0) {
        value = valueOf(column);
      }
      if (value != null) {
        originals.put(column, value);
      }
      SqlValue shown = value == null ? implicitDefault(column) : visibleValue(column, value);
      inputs.add(new InputPlaceholders.Input(column, storages[column], shown, value != null));
    }
    try {
      InputPlaceholders.write(
          sql,
          inputs,
          values -> {
            collectWrittenColumns();
            for (int i = 0; i < inputs.size(); i++) {
              written.set(inputs.get(i).column());
              shownInputs.put(inputs.get(i).column(), values.get(i));
            }
            runWithUniqueValues(statement, isNew);
          });
    } finally {
      shownInputs.clear();
    }
    writtenInputs.putAll(originals);
    ExpressionFailures.addProvisional(sql, rowKey());
  }

  /// Runs the statement for the columns in `written`. On a `UNIQUE` conflict, it retries with
  /// placeholder values, which may add columns.
  ///
  /// @param isNew whether the row is being inserted
  private void runWithUniqueValues(Supplier<String> statement, boolean isNew) {
    placeholders.begin();
    writtenInputs.clear();
    if (lost.isEmpty() && placeholders.tryRun(rowKey(), () -> withValues(statement.get()))) {
      return;
    }
    placeholders.substitute(
        key,
        lost.isEmpty() ? placeholders.allKeys() : lost,
        written,
        column -> {
          SqlValue value = row.written(column);
          return value != null
              ? visibleValue(column, value)
              : isNew ? implicitDefault(column) : visibleValue(column, valueOf(column));
        });
    Runnable write = () -> placeholders.run(() -> withValues(statement.get()));
    if (!isNew && deletions != null && deletions.hasLocalUpdateAction(table)) {
      sql.withoutForeignKeys(write); // The children would keep the placeholder after the conflict.
    } else {
      write.run();
    }
  }

  private Statement withValues(String statement) {
    Statement bound = withKey(statement);
    int parameter = key.valueCount();
    for (int column = written.nextSetBit(0); column >= 0; column = written.nextSetBit(column + 1)) {
      SqlValues.bind(
          bound,
          ++parameter,
          placeholders.isSubstituted(column)
              ? placeholders.placeholder(column)
              : !shownInputs.isEmpty() && shownInputs.containsKey(column)
                  ? shownInputs.get(column)
                  : visibleValue(column, Objects.requireNonNull(row.written(column))));
    }
    return bound;
  }

  /// Returns the value to store in the table, which differs if the column rejects the written one.
  private SqlValue visibleValue(int column, SqlValue value) {
    Storage storage = storages[column];
    if (value instanceof SqlValue.Null && storage.isRequired()) {
      DatabaseFormat.Feature.SHADOW_NULLS.markUsed(sql);
      return implicitDefault(column);
    }
    if (storage.isStrict() && storage.alters(value)) {
      DatabaseFormat.Feature.EXTENDED_METADATA.markUsed(sql);
      return storage.accepted(
          sql,
          value,
          () -> Objects.requireNonNull(implicitDefaults.get(table.columns().get(column))));
    }
    return value;
  }

  /// Returns the column's [ImplicitDefault].
  private SqlValue implicitDefault(int column) {
    return Objects.requireNonNull(implicitDefaults.get(table.columns().get(column)))
        .read(sql, storages[column].affinity());
  }

  /// Puts the values that the table cannot hold unchanged in shadow storage.
  ///
  /// @param isNew whether the row is being inserted
  private void saveShadowValues(boolean isNew) {
    for (int column = 0; table.usesShadowStorage() && column < row.columns(); column++) {
      SqlValue value = row.written(column);
      if (value != null) {
        saveShadowValues(column, value, isNew);
      } else if (placeholders.isSubstituted(column)) {
        bindCell(mergeSql.putShadowValueIfAbsent(), column, placeholders.original(column)).run();
      }
    }
    if (!writtenInputs.isEmpty()) {
      writtenInputs.forEach(
          (column, value) -> bindCell(mergeSql.putShadowValue(), column, value).run());
      writtenInputs.clear();
    }
  }

  private void saveShadowValues(int column, SqlValue value, boolean isNew) {
    if (table.needsShadowStorage(column, value) || placeholders.isSubstituted(column)) {
      bindCell(mergeSql.putShadowValue(), column, value).run();
    } else if (!isNew && table.isAltered(column)) {
      withKey(mergeSql.deleteShadowValue()).bindLong(key.valueCount() + 1, column).run();
    }
  }

  private Statement bindCell(String statement, int column, SqlValue value) {
    Statement bound = withKey(statement).bindLong(key.valueCount() + 1, column);
    return SqlValues.bind(bound, key.valueCount() + 2, value);
  }

  /// Writes the cells that were merged into an empty clock to a row that exists.
  ///
  /// @return false, with the row unchanged, if an expression fails on them
  boolean restoreCells() {
    collectWrittenColumns();
    try {
      runWithUniqueValues(this::updateSql, false);
    } catch (SqliteException e) {
      if (!isUnstorable(e)) {
        throw e;
      }
      return false;
    }
    if (placeholders.areInUse()) {
      saveShadowValues(false);
    }
    return true;
  }

  /// Returns the written value of a cell, as it is stored now.
  SqlValue valueOf(int column) {
    return withKey(mergeSql.selectValue(column))
        .rows()
        .firstOr(SqlValue.NULL, found -> SqlValues.read(found, 0));
  }

  private RowKey rowKey() {
    return new RowKey(table.name(), key);
  }

  private Statement withKey(String statement) {
    return KeyBinder.bind(sql.get(statement), key);
  }
}
