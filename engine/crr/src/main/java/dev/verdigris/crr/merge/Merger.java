package dev.verdigris.crr.merge;

import dev.verdigris.crr.discards.DiscardDetector;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.Change;
import dev.verdigris.model.MalformedMessageException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Merges the changes of one remote transaction, or a slice of them, row by row.
///
/// All names and keys are resolved first, so that a version that does not fit the schema is
/// rejected before anything is written.
public final class Merger {
  /// The number of changes for which arrays are retained between versions. Larger arrays are
  /// released.
  private static final int RETAINED_CAPACITY = 4_096;

  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final Deletions deletions;
  private final TableDrops drops;
  private final Map<String, TableRows> rowsByTable = new HashMap<>();
  // The table and column of each change in the current version. The arrays are reused.
  private TableRows[] tableOf = new TableRows[RETAINED_CAPACITY];
  private int[] columnOf = new int[RETAINED_CAPACITY];

  public Merger(EngineSql sql, Tables tables, Sites sites, Deletions deletions) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.deletions = deletions;
    drops = new TableDrops(() -> new DropMarks(sql, tables).tables());
  }

  /// Clears the per-table caches. Must be called after a schema change.
  public void clearCaches() {
    rowsByTable.clear();
    Arrays.fill(tableOf, null);
  }

  /// Starts a version. All its slices must be [resolved][#resolve] before the first is merged.
  public void beginVersion() {
    drops.clear();
  }

  /// Resolves the tables and columns of the changes without writing anything.
  ///
  /// @throws UnmergeableException if one is unknown or a key cannot identify a local row
  public void resolve(List<Change> changes) throws UnmergeableException {
    int capacity = Math.max(changes.size(), RETAINED_CAPACITY);
    if (tableOf.length < capacity || tableOf.length > RETAINED_CAPACITY) {
      tableOf = new TableRows[capacity];
      columnOf = new int[capacity];
    }
    Change previous = null;
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      boolean sameRow =
          previous != null
              && change.key() == previous.key()
              && change.table().equals(previous.table());
      tableOf[i] = sameRow ? tableOf[i - 1] : rows(change.table(), change.key().valueCount());
      if (!sameRow) {
        tableOf[i].requireKey(change.key());
        drops.add(change);
      }
      columnOf[i] = tableOf[i].column(change);
      previous = change;
    }
  }

  /// Validates the key of a change and returns its number of values.
  static int keyColumns(Change change) throws UnmergeableException {
    try {
      change.key().requireWellFormed();
      return change.key().valueCount();
    } catch (MalformedMessageException e) {
      throw new UnmergeableException(String.valueOf(e.getMessage()));
    }
  }

  private TableRows rows(String table, int keyColumns) throws UnmergeableException {
    TableRows cached = rowsByTable.get(table);
    if (cached != null && cached.table().keys().size() == keyColumns) {
      return cached;
    }
    ReplicatedTable found = tables.findByIdentity(table, keyColumns);
    if (found == null) {
      throw UnmergeableException.unknownName(
          "no table " + table + " with a key of " + keyColumns + " columns");
    }
    var rows = new TableRows(sql, sites, found, deletions.appliesTo(found) ? deletions : null);
    rowsByTable.put(table, rows);
    return rows;
  }

  /// Receives the rows that changed, in their order within the version.
  @FunctionalInterface
  public interface ChangedRows {
    /// Receives one row.
    ///
    /// @param row all changes to the row, valid only during the call
    void add(ReplicatedTable table, List<Change> row);
  }

  /// Merges [resolved][#resolve] changes in order. Adjacent changes to the same row are merged
  /// together. If SQLite throws, some changes may already have been written.
  ///
  /// @param site the ordinal of the actor that wrote the changes
  /// @param version that actor's version
  /// @param discards null for a repair
  public void merge(
      long site,
      long version,
      List<Change> changes,
      @Nullable DiscardDetector discards,
      ChangedRows changed) {
    for (int next = 0; next < changes.size(); ) {
      int from = next;
      int until = endOfTable(from, changes.size());
      ReplicatedTable table = tableOf[from].table();
      for (String identity : drops.movedTo(table)) {
        ReplicatedTable source = tables.findByIdentity(identity, table.keys().size());
        if (discards != null && source != null) {
          discards.beforeMove(source, table, changes.subList(from, until));
        }
      }
      if (discards != null && drops.mayCopyRowsOf(table)) {
        discards.listCollectedRows(table, changes.subList(from, until));
      }
      if (table.isPresent() && drops.contains(table)) {
        if (discards != null && !drops.isRepeated(table)) {
          discards.beforeDrop(table, changes.subList(from, until));
        }

        tableOf[from] = new TableRows(sql, sites, table); // runs no actions of local tables
        Runnable merge = () -> mergeTable(site, version, changes, from, until, discards, changed);
        sql.withoutTriggers(() -> sql.withoutForeignKeys(merge));
      } else {
        mergeTable(site, version, changes, from, until, discards, changed);
      }
      next = until;
    }
  }

  /// Merges adjacent changes to one table.
  private void mergeTable(
      long site,
      long version,
      List<Change> changes,
      int tableFrom,
      int tableUntil,
      @Nullable DiscardDetector discards,
      ChangedRows changed) {
    TableRows rows = tableOf[tableFrom];
    int newUntil = 0;
    boolean written = false; // applies to the changes before `newUntil`
    for (int from = tableFrom; from < tableUntil; ) {
      if (from >= newUntil) {
        newUntil = rows.endOfNewRows(changes, columnOf, from, tableUntil);
        written = rows.insertNewRows(site, version, changes, from, newUntil);
      }
      Change first = changes.get(from);
      int to = from + 1;
      while (to < changes.size() && first.isOfSameRow(changes.get(to))) {
        to++;
      }
      if (written || rows.merge(site, version, changes, columnOf, from, to, discards)) {
        changed.add(rows.table(), changes.subList(from, to));
      }
      from = to;
    }
    rows.endMerge();
  }

  private int endOfTable(int from, int end) {
    int to = from + 1;
    while (to < end && tableOf[to] == tableOf[from]) {
      to++;
    }
    return to;
  }
}
