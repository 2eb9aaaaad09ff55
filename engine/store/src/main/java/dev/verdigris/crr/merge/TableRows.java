package dev.verdigris.crr.merge;

import dev.verdigris.crdt.Cell;
import dev.verdigris.crdt.RowClock;
import dev.verdigris.crdt.RowMerge;
import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.conflicts.ConflictTable;
import dev.verdigris.crr.conflicts.ExpressionFailures;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.tables.ClockBatchSize;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.InputPlaceholders;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowExpressions;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.model.Change;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.types.SqlValues;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Merges remote changes into the rows and clocks of one table.
///
/// A row costs one clock lookup, at most one row write and at most one clock write. For a row that
/// appears to be new, the clock is inserted without a lookup unless it exists. A losing change
/// writes nothing, and the row itself is read only to break a tie by value.
///
/// If the table has no user triggers, rows are written with `OR FAIL`. SQLite then need not journal
/// pages to undo a failed statement, which is safe because the whole version is rolled back. `OR
/// FAIL` also overrides table conflict clauses that would silently skip a row or end the
/// transaction. It would override the conflict clauses in user triggers too, so with those it is
/// used only if a `UNIQUE` constraint would otherwise delete other rows.
public final class TableRows implements RowMerge.TieBreak {
  /// The maximum number of column sets whose SQL is cached.
  private static final int COLUMN_SETS_MAX = 256;

  private final @Nullable Deletions deletions;
  private final EngineSql sql;
  private final Sites sites;
  private final ReplicatedTable table;
  private final TableSql tableSql;
  private final MergeSql mergeSql;
  private final Map<String, ImplicitDefault> implicitDefaults;
  private final UniquePlaceholders placeholders;
  private final boolean orFail;

  /// Null until a write has failed.
  private @Nullable RowExpressions expressions;

  /// The values that the current statement writes to the inputs, if it needs placeholders.
  private final Map<Integer, SqlValue> shownInputs = new HashMap<>();

  /// The written values of those inputs.
  private final Map<Integer, SqlValue> writtenInputs = new HashMap<>();

  private final KeyCheck keyCheck;

  /// Whether all fully written new rows have identical clocks, so that they can be inserted in
  /// batches.
  private final boolean canBatchClocks;

  private final String selectClock;
  private final String insertClock;
  private final String insertFewClocks;
  private final String insertManyClocks;
  private final String updateClock;
  private final String deleteRow;
  private final Map<String, Integer> columnIds = new HashMap<>();
  private final Storage[] storages;
  private final Map<BitSet, String> inserts = newSqlCache();
  private final Map<BitSet, String> updates = newSqlCache();
  private final RowMerge row = new RowMerge(this);
  private final ClockRow clock = new ClockRow();
  private final PackedCells cells = new PackedCells();
  private final BitSet written = new BitSet();
  private PackedKey key = NO_KEY;

  /// The current writer, used as the stamp of a clock that has no other.
  private long writerSite;

  private long writerVersion;

  private static final PackedKey NO_KEY = PackedKey.pack(List.of());

  /// Creates an instance for callers that never delete a row referenced by a foreign key.
  public TableRows(EngineSql sql, Sites sites, ReplicatedTable table) {
    this(sql, sites, table, null);
  }

  /// Creates an instance for merging.
  ///
  /// @param deletions performs deletions, or null if no foreign key references the table
  TableRows(EngineSql sql, Sites sites, ReplicatedTable table, @Nullable Deletions deletions) {
    this.deletions = deletions;
    this.sql = sql;
    this.sites = sites;
    this.table = table;
    this.tableSql = new TableSql(table);
    this.mergeSql = new MergeSql(table);
    this.implicitDefaults = ImplicitDefault.of(sql, table.name());
    this.placeholders = new UniquePlaceholders(sql, table);
    Set<String> triggers = triggers();
    boolean hasUserTriggers = !triggers.stream().allMatch(Names::maintainsClocks);
    this.orFail = !hasUserTriggers || placeholders.haveResolution();
    this.keyCheck = new KeyCheck(table);
    this.canBatchClocks =
        table.isPresent()
            && !hasUserTriggers
            && table.hasAllColumns()
            && table.initialColumns() == table.columns().size()
            && table.initialColumns() > 0;
    this.selectClock = tableSql.selectClock();
    this.insertClock = mergeSql.insertClock();
    this.insertFewClocks = mergeSql.insertClocks(ClockBatchSize.FEW);
    this.insertManyClocks = mergeSql.insertClocks(ClockBatchSize.MANY);
    this.updateClock = mergeSql.updateClock();
    this.deleteRow = mergeSql.deleteRow(triggers.contains(Names.deleteGuardOf(table.name())));
    this.storages = table.storages().toArray(Storage[]::new);
    for (int column = 0; column < table.columns().size(); column++) {
      columnIds.put(table.columnIdentity(column), column);
    }
  }

  private Set<String> triggers() {
    Statement rows =
        sql.get(
            "SELECT name FROM sqlite_schema WHERE type = 'trigger' "
                + "AND tbl_name = ?1 COLLATE NOCASE");
    rows.bindText(1, table.name());
    var triggers = new HashSet<String>();
    while (rows.step()) {
      triggers.add(Objects.requireNonNull(rows.columnText(0)));
    }
    rows.reset();
    return triggers;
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

  ReplicatedTable table() {
    return table;
  }

  /// Validates a key that has one value per key column.
  ///
  /// @throws UnmergeableException if the key is malformed or cannot identify a local row
  void requireKey(PackedKey rowKey) throws UnmergeableException {
    keyCheck.require(rowKey);
  }

  /// Returns the column ID of a change, or [RowMerge#ROW].
  ///
  /// @throws UnmergeableException if the column is unknown, or would convert the value and is not
  ///     marked as altered
  int column(Change change) throws UnmergeableException {
    if (change.isRow()) {
      return RowMerge.ROW;
    }
    Integer column = columnIds.get(change.column());
    if (column == null) {
      throw UnmergeableException.unknownName(
          "no column " + change.column() + " in table " + table.name());
    }
    if (storages[column].alters(change.value()) && !table.isAltered(column)) {
      throw UnmergeableException.unknownName(
          "column " + change.column() + " in table " + table.name() + " would convert a value");
    }
    return column;
  }

  /// Merges one version's changes to one row, from `from` (inclusive) to `to` (exclusive).
  ///
  /// @param columns the column ID of each change
  /// @return whether anything changed
  boolean merge(long site, long version, List<Change> changes, int[] columns, int from, int to) {
    selectRow(changes.get(from).key(), site, version);
    if (isFirstWrite(changes, table.initialCausalLength(), from, to)) {
      row.begin(table.columns().size());
      mergeChanges(site, version, changes, columns, from, to);
      if (insertClock()) {
        writeRow();
        return true;
      }
    }
    boolean hasClock = readClock();
    mergeChanges(site, version, changes, columns, from, to);
    if (!row.isChanged()) {
      return false;
    }
    if (hasClock) {
      bindClock(updateClock).run();
    } else {
      InvariantViolationError.check(insertClock(), "inserting a missing clock must succeed");
    }
    writeRow();
    return true;
  }

  /// Finds the end of a run of rows that, judging by their changes, are new and fully written. The
  /// run is limited to [one batch][ClockBatchSize].
  ///
  /// @param columns the column ID of each change
  /// @param to the upper bound for the end
  /// @return `from` if the first row does not qualify
  int endOfNewRows(List<Change> changes, int[] columns, int from, int to) {
    int width = table.columns().size();
    if (!canBatchClocks) {
      return from;
    }
    int row = from;
    long causalLength = changes.get(from).causalLength();
    int end = Math.min(to, from + ClockBatchSize.MANY * width);
    while ((causalLength == 1 || causalLength == table.initialCausalLength())
        && row + width <= end
        && isNew(changes, columns, causalLength, row, width)) {
      row += width;
    }
    boolean lastRowContinues =
        row > from && row < to && changes.get(row).key().equals(changes.get(row - 1).key());
    int rows = (row - from) / width - (lastRowContinues ? 1 : 0);
    return from + (rows < ClockBatchSize.FEW ? rows : ClockBatchSize.of(rows)) * width;
  }

  private static boolean isNew(
      List<Change> changes, int[] columns, long causalLength, int from, int width) {
    PackedKey key = changes.get(from).key();
    for (int i = 0; i < width; i++) {
      Change change = changes.get(from + i);
      if (columns[from + i] != i
          || change.causalLength() != causalLength
          || change.columnVersion() != 1
          || !change.key().equals(key)) {
        return false;
      }
    }
    return true;
  }

  /// Inserts the clocks of a [run of new rows][#endOfNewRows] if it is long enough and none of the
  /// rows has a clock.
  ///
  /// @return whether they were inserted. If not, nothing was written
  boolean insertClocks(long site, long version, List<Change> changes, int from, int to) {
    int width = table.columns().size();
    if (!canBatchClocks || to - from < ClockBatchSize.FEW * width) {
      return false;
    }
    int rows = (to - from) / width;
    Statement insert =
        sql.get(rows == ClockBatchSize.MANY ? insertManyClocks : insertFewClocks)
            .bindLong(1, site)
            .bindLong(2, version);
    for (int i = 0; i < rows; i++) {
      KeyBinder.of(insert, 4 + i * table.keys().size()).bind(changes.get(from + i * width).key());
    }
    try {
      long causalLength = changes.get(from).causalLength();
      (causalLength == 1 ? insert.bindNull(3) : insert.bindLong(3, -causalLength)).run();
      return true;
    } catch (SqliteException e) {
      if (e.isConstraint()) {
        return false;
      }
      throw e;
    }
  }

  /// Inserts the rows whose clocks [#insertClocks] has written.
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

  private void selectRow(PackedKey rowKey, long site, long version) {
    key = rowKey;
    writerSite = site;
    writerVersion = version;
  }

  /// Returns whether the changes look like the first write to the row.
  private static boolean isFirstWrite(
      List<Change> changes, long initialCausalLength, int from, int to) {
    for (int i = from; i < to; i++) {
      Change change = changes.get(i);
      if (change.causalLength() != 1 && change.causalLength() != initialCausalLength
          || change.columnVersion() != 1) {
        return false;
      }
    }
    return true;
  }

  private void mergeChanges(
      long site, long version, List<Change> changes, int[] columns, int from, int to) {
    for (int i = from; i < to; i++) {
      Change change = changes.get(i);
      row.merge(
          site, version, columns[i], change.value(), change.columnVersion(), change.causalLength());
    }
  }

  // Clock access.

  /// Reads the current row's clock and returns whether it exists.
  private boolean readClock() {
    Statement found = withKey(selectClock);
    int columns = table.columns().size();
    try {
      if (!found.step()) {
        row.begin(columns);
        return false;
      }
      clock.read(table, found, 0);
    } finally {
      found.reset();
    }
    row.beginExisting(columns, clock.causalLength());
    if (clock.hasSentinel()) {
      row.loadSentinel(clock.site(), clock.version());
    }
    PackedCells known = clock.cells();
    for (int column = 0; column < columns; column++) {
      if (known.isPresent(column)) {
        row.loadCell(
            column, known.columnVersion(column), known.site(column), known.version(column));
      }
    }
    return true;
  }

  /// Inserts the current row's clock. Returns false without writing if it already exists.
  private boolean insertClock() {
    if (!row.isChanged()) {
      return false;
    }
    bindClock(insertClock).run();
    return sql.connection().changes() > 0;
  }

  private Statement bindClock(String statement) {
    Statement bound = withKey(statement);
    int next = key.valueCount() + 1;
    if (row.hasSentinel()) {
      bound.bindLong(next, row.causalLength());
    } else if (row.causalLength() == 1) {
      bound.bindNull(next);
    } else {
      bound.bindLong(next, -row.causalLength());
    }
    cells.reset(table);
    int shared = -1;
    for (int column = 0; column < row.columns(); column++) {
      if (row.columnVersion(column) != 0) {
        shared = shared < 0 ? column : shared;
        cells.set(column, row.columnVersion(column), row.actor(column), row.version(column));
      }
    }
    long site = writerSite;
    long version = writerVersion;
    if (row.hasSentinel()) {
      site = row.sentinelActor();
      version = row.sentinelVersion();
    } else if (shared >= 0) {
      shared = CommonStamps.mostCommonStampColumn(row, shared);
      site = row.actor(shared);
      version = row.version(shared);
    }
    return bound
        .bindLong(next + 1, site)
        .bindLong(next + 2, version)
        .bindBlob(next + 3, row.isAlive() ? cells.pack(site, version) : null);
  }

  // Row access.

  private void writeRow() {
    switch (row.write()) {
      case KEEP -> {}
      case INSERT -> insertRow();
      case UPDATE -> {
        collectWrittenColumns();
        if (written.isEmpty() || updateRow()) {
          saveShadowValues(false);
        } else {
          reinsertRow();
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
  private void reinsertRow() {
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
    insertRow();
  }

  private void insertRow() {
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

  private void deleteRow() {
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
    if (!orFail && sql.connection().changes() == 0) {
      Statement found = withKey(tableSql.selectPresence());
      boolean exists = found.step();
      found.reset();
      if (exists) {
        throw new RowIgnoredException(table.name());
      }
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
    if (!isExpressionFailure(failure)) {
      throw failure;
    }
    List<Integer> inputs = expressions().inputs().stream().map(table.columns()::indexOf).toList();
    requirePrepared(inputs.stream(), failure, false);
    try {
      runWithInputPlaceholders(inputs, statement, isNew);
      return true;
    } catch (SqliteException e) {
      // Which row has a unique placeholder is not decided yet, so that must not hide a row.
      if (!isExpressionFailure(e) || placeholders.areInUse() || table.presentColumns().isEmpty()) {
        throw e;
      }
      requirePrepared(table.presentColumns().stream().map(table.columns()::indexOf), e, true);
      return false;
    }
  }

  private boolean isExpressionFailure(SqliteException failure) {
    return ForcedWrite.isRetryable(sql, failure)
        && failure.extendedCode() != ResultCode.CONSTRAINT_PRIMARYKEY
        && expressions().canFail();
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
    if (placeholders.tryRun(rowKey(), () -> withValues(statement.get()))) {
      return;
    }
    placeholders.substitute(
        key,
        written,
        column -> {
          SqlValue value = row.written(column);
          return value != null
              ? visibleValue(column, value)
              : isNew ? implicitDefault(column) : visibleValue(column, valueOf(column));
        });
    placeholders.run(() -> withValues(statement.get()));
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
      Layout.flagShadowNulls(sql);
      return implicitDefault(column);
    }
    if (storage.isStrict() && storage.alters(value)) {
      Layout.flagExtendedMetadata(sql);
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

  // Moving data that has already been merged.

  /// Writes a value to a row if the cell has a clock. The clock is unchanged.
  public void restoreCell(PackedKey rowKey, int column, SqlValue value) {
    key = rowKey;
    if (readClock() && row.columnVersion(column) != 0) {
      row.begin(table.columns().size());
      row.merge(0, 0, column, value, 1, 1);
      collectWrittenColumns();
      runWithUniqueValues(this::updateSql, false);
      if (placeholders.areInUse()) {
        saveShadowValues(false);
      }
    }
  }

  /// Inserts a live row again, so that it is [hidden][HiddenRows] exactly if the table cannot store it.
  public void reinsert(PackedKey rowKey) {
    key = rowKey;
    if (readClock() && row.isAlive()) {
      reinsertRow();
    }
  }

  /// Copies a row and its clock from another table.
  ///
  /// @param columns the source column of each column of this table, or a negative number if there
  ///     is none
  /// @param values the values, by source column
  public void copyRow(
      PackedKey rowKey, ClockRow from, int[] columns, IntFunction<SqlValue> values) {
    selectRow(rowKey, from.site(), from.version());
    long causalLength = from.causalLength();
    row.begin(table.columns().size());
    if (from.hasSentinel()) {
      row.merge(
          from.site(), from.version(), RowMerge.ROW, SqlValue.NULL, causalLength, causalLength);
    }
    PackedCells known = from.cells();
    for (int column = 0; column < columns.length; column++) {
      int source = columns[column];
      if (source >= 0 && known.isPresent(source)) {
        row.merge(
            known.site(source),
            known.version(source),
            column,
            values.apply(source),
            known.columnVersion(source),
            causalLength);
      }
    }
    InvariantViolationError.check(insertClock(), "a table that is being restored must be empty");
    writeRow();
  }

  /// Inserts a row without writing its clock.
  ///
  /// @param known the cells that were written
  /// @param values the values, by column
  public void insertWithoutClock(
      PackedKey rowKey, PackedCells known, IntFunction<SqlValue> values) {
    key = rowKey;
    row.begin(table.columns().size());
    for (int column = 0; column < known.columns(); column++) {
      if (known.isPresent(column)) {
        row.merge(0, 0, column, values.apply(column), 1, 1);
      }
    }
    insertRow();
  }

  /// Writes the clock of a row that has none.
  ///
  /// @param from a clock with cells in the order of [ReplicatedTable#columns]
  public void importClock(PackedKey rowKey, RowClock from) {
    selectRow(rowKey, Sites.OWN, 0);
    row.beginExisting(table.columns().size(), from.causalLength());
    Stamp sentinel = from.sentinel();
    if (sentinel != null) {
      row.loadSentinel(sites.ordinal(sentinel.site()), sentinel.version().value());
    }
    for (int column = 0; column < from.cells().size(); column++) {
      Cell cell = from.cells().get(column);
      if (cell != null) {
        row.loadCell(
            column,
            cell.columnVersion(),
            sites.ordinal(cell.stamp().site()),
            cell.stamp().version().value());
      }
    }
    bindClock(insertClock).run();
  }

  /// Deletes a row and its shadow values, but not its clock.
  public void remove(PackedKey rowKey) {
    key = rowKey;
    deleteRow();
  }

  @Override
  public SqlValue valueOf(int column) {
    Statement found = withKey(mergeSql.selectValue(column));
    try {
      return found.step() ? SqlValues.read(found, 0) : SqlValue.NULL;
    } finally {
      found.reset();
    }
  }

  @Override
  public int compareActors(long one, long other) {
    return sites.actor(one).compareTo(sites.actor(other));
  }

  private RowKey rowKey() {
    return new RowKey(table.name(), key);
  }

  private Statement withKey(String statement) {
    return KeyBinder.bind(sql.get(statement), key);
  }
}
