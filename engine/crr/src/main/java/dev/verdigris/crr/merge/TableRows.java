package dev.verdigris.crr.merge;

import dev.verdigris.crdt.Cell;
import dev.verdigris.crdt.RowClock;
import dev.verdigris.crdt.RowMerge;
import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.conflicts.RowPlacement;
import dev.verdigris.crr.discards.DiscardDetector;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.model.Change;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Merges remote changes into the rows and clocks of one table.
///
/// A row costs one clock lookup, at most one row write and at most one clock write. For a row that
/// appears to be new, the clock is inserted without a lookup unless it exists. A losing change
/// writes nothing, and the row itself is read only to break a tie by value.
public final class TableRows implements RowMerge.TieBreak, RowPlacement {
  private final Sites sites;
  private final ReplicatedTable table;
  private final KeyCheck keyCheck;
  private final Map<String, Integer> columnIds = new HashMap<>();
  private final Storage[] storages;
  private final RowMerge row = new RowMerge(this);
  private final RowClocks clocks;
  private final MergedRowWriter writer;
  private final NewRowRuns runs;

  /// Creates an instance for callers that never delete a row referenced by a foreign key.
  public TableRows(EngineSql sql, Sites sites, ReplicatedTable table) {
    this(sql, sites, table, null);
  }

  /// Creates an instance for merging.
  ///
  /// @param deletions performs deletions, or null if no foreign key references the table
  public TableRows(
      EngineSql sql, Sites sites, ReplicatedTable table, @Nullable Deletions deletions) {
    this.sites = sites;
    this.table = table;
    this.keyCheck = new KeyCheck(table);
    this.clocks = new RowClocks(sql, table, row);
    this.writer = new MergedRowWriter(sql, table, row, deletions);
    this.runs = new NewRowRuns(sql, table, writer.hasUserTriggers());
    this.storages = table.storages().toArray(Storage[]::new);
    for (int column = 0; column < table.columns().size(); column++) {
      columnIds.put(table.columnIdentity(column), column);
    }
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
  /// @param discards null for a repair, which discards no write
  /// @return whether anything changed
  boolean merge(
      long site,
      long version,
      List<Change> changes,
      int[] columns,
      int from,
      int to,
      @Nullable DiscardDetector discards) {
    PackedKey key = changes.get(from).key();
    writer.select(key);
    if (isFirstWrite(changes, table.initialCausalLength(), from, to)) {
      row.begin(table.columns().size());
      mergeChanges(site, version, changes, columns, from, to);
      if (row.isChanged() && clocks.insert(key, site, version)) {
        writer.writeRow();
        return true;
      }
    }
    boolean hasClock = clocks.read(key);
    mergeChanges(site, version, changes, columns, from, to);
    if (!row.isChanged()) {
      return false;
    }
    if (hasClock) {
      if (discards != null) {
        discards.afterMerge(table, key, clocks.stored(), row, this);
      }
      clocks.update(key, site, version);
    } else {
      InvariantViolationError.check(
          clocks.insert(key, site, version), "inserting a missing clock must succeed");
    }
    writer.writeRow();
    return true;
  }

  /// Releases the values of the last merged row, so that not every table retains one.
  void endMerge() {
    row.end();
  }

  /// See [NewRowRuns#endOfNewRows].
  int endOfNewRows(List<Change> changes, int[] columns, int from, int to) {
    return runs.endOfNewRows(changes, columns, from, to);
  }

  /// Inserts a [run of new rows][#endOfNewRows] if it is long enough and none of them has a clock.
  ///
  /// @return whether they were inserted. If not, nothing was written
  boolean insertNewRows(long site, long version, List<Change> changes, int from, int to) {
    if (!runs.insertClocks(site, version, changes, from, to)) {
      return false;
    }
    writer.insertNewRows(changes, from, to);
    return true;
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

  // Moving data that has already been merged.

  /// Writes a value to a row if the cell has a clock. The clock is unchanged.
  ///
  /// @return false, with the row unchanged, if an expression fails on the value
  public boolean restoreCell(PackedKey rowKey, int column, SqlValue value) {
    writer.select(rowKey);
    if (clocks.read(rowKey) && row.columnVersion(column) != 0) {
      row.begin(table.columns().size());
      row.merge(0, 0, column, value, 1, 1);
      return writer.restoreCells();
    }
    return true;
  }

  @Override
  public void hide(PackedKey rowKey) {
    writer.select(rowKey);
    if (clocks.read(rowKey) && row.isAlive()) {
      writer.removeAndHideRow();
    }
  }

  @Override
  public void reinsert(PackedKey rowKey, List<UniqueKey> lost) {
    writer.select(rowKey);
    if (clocks.read(rowKey) && row.isAlive()) {
      writer.reinsertRow(lost);
    }
  }

  /// Copies a row and its clock from another table.
  ///
  /// @param columns the source column of each column of this table, or a negative number if there
  ///     is none
  /// @param values the values, by source column
  public void copyRow(
      PackedKey rowKey, ClockRow from, int[] columns, IntFunction<SqlValue> values) {
    writer.select(rowKey);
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
    InvariantViolationError.check(
        row.isChanged() && clocks.insert(rowKey, from.site(), from.version()),
        "a table that is being restored must be empty");
    writer.writeRow();
  }

  /// Inserts a row without writing its clock.
  ///
  /// @param known the cells that were written
  /// @param values the values, by column
  public void insertWithoutClock(
      PackedKey rowKey, PackedCells known, IntFunction<SqlValue> values) {
    writer.select(rowKey);
    row.begin(table.columns().size());
    for (int column = 0; column < known.columns(); column++) {
      if (known.isPresent(column)) {
        row.merge(0, 0, column, values.apply(column), 1, 1);
      }
    }
    writer.insertRow();
  }

  /// Writes the clock of a row that has none.
  ///
  /// @param from a clock with cells in the order of [ReplicatedTable#columns]
  public void importClock(PackedKey rowKey, RowClock from) {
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
    clocks.insert(rowKey, Sites.OWN, 0);
  }

  /// Deletes a row and its shadow values, but not its clock.
  public void remove(PackedKey rowKey) {
    writer.select(rowKey);
    writer.deleteRow();
  }

  @Override
  public SqlValue valueOf(int column) {
    return writer.valueOf(column);
  }

  @Override
  public int compareActors(long one, long other) {
    return sites.actor(one).compareTo(sites.actor(other));
  }
}
