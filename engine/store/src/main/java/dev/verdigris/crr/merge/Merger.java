package dev.verdigris.crr.merge;

import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.Change;
import dev.verdigris.model.MalformedMessage;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Merges what one remote transaction wrote, or a slice of it, row by row.
///
/// First every name and key is looked up, so that a version this schema does not fit is refused
/// before anything is written.
public final class Merger {
  /// Changes of one version for which memory is kept; that of a larger one is let go.
  private static final int CHANGES_KEPT = 4_096;

  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final Deletions deletions;
  private final Map<String, TableRows> rowsByTable = new HashMap<>();
  // Per change of the version under way; kept from one to the next.
  private TableRows[] tableOf = new TableRows[CHANGES_KEPT];
  private int[] columnOf = new int[CHANGES_KEPT];

  public Merger(EngineSql sql, Tables tables, Sites sites, Deletions deletions) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.deletions = deletions;
  }

  /// Must be called when the schema has changed.
  public void forget() {
    rowsByTable.clear();
    Arrays.fill(tableOf, null);
  }

  /// Looks up tables and columns; writes nothing.
  ///
  /// @throws Unmergeable if one was never heard of here, or a key can name no row
  public void resolve(List<Change> changes) throws Unmergeable {
    int room = Math.max(changes.size(), CHANGES_KEPT);
    if (tableOf.length < room || tableOf.length > CHANGES_KEPT) {
      tableOf = new TableRows[room];
      columnOf = new int[room];
    }
    Change before = null;
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      boolean sameRow =
          before != null && change.key() == before.key() && change.table().equals(before.table());
      tableOf[i] = sameRow ? tableOf[i - 1] : rows(change.table(), change.key().valueCount());
      if (!sameRow) {
        tableOf[i].requireKey(change.key());
      }
      columnOf[i] = tableOf[i].column(change);
      before = change;
    }
  }

  /// How many values the key has, and that it is one.
  static int keyColumns(Change change) throws Unmergeable {
    try {
      change.key().requireWellFormed();
      return change.key().valueCount();
    } catch (MalformedMessage e) {
      throw new Unmergeable(String.valueOf(e.getMessage()));
    }
  }

  private TableRows rows(String table, int keyColumns) throws Unmergeable {
    TableRows known = rowsByTable.get(table);
    if (known != null && known.table().keys().size() == keyColumns) {
      return known;
    }
    ReplicatedTable found = tables.find(table, keyColumns);
    if (found == null) {
      throw Unmergeable.stranger("no table " + table + " with a key of " + keyColumns + " columns");
    }
    var rows = new TableRows(sql, sites, found, deletions.concern(found) ? deletions : null);
    rowsByTable.put(table, rows);
    return rows;
  }

  /// Takes the rows of which something changed, in the order in which they stand in the version.
  @FunctionalInterface
  public interface ChangedRows {
    /// @param row all changes of the row; good during the call
    void add(ReplicatedTable table, List<Change> row);
  }

  /// Merges what was [resolved][#resolve], in its order; changes of one row that stand together
  /// are settled together. Throws what SQLite throws; some of it may be written then.
  ///
  /// @param site the ordinal of who wrote them
  /// @param version in which of its versions
  public void merge(long site, long version, List<Change> changes, ChangedRows changed) {
    int tableUntil = 0;
    int newUntil = 0;
    boolean written = false; // what stands before `newUntil`
    for (int from = 0; from < changes.size(); ) {
      TableRows rows = tableOf[from];
      if (from >= tableUntil) {
        tableUntil = endOfTable(from, changes.size());
      }
      if (from >= newUntil) {
        newUntil = rows.endOfNew(changes, columnOf, from, tableUntil);
        written = rows.insertClocks(site, version, changes, from, newUntil);
        if (written) {
          rows.insertNew(changes, from, newUntil);
        }
      }
      Change first = changes.get(from);
      int to = from + 1;
      while (to < changes.size() && first.isOfSameRow(changes.get(to))) {
        to++;
      }
      if (written || rows.merge(site, version, changes, columnOf, from, to)) {
        changed.add(rows.table(), changes.subList(from, to));
      }
      from = to;
    }
  }

  private int endOfTable(int from, int end) {
    int to = from + 1;
    while (to < end && tableOf[to] == tableOf[from]) {
      to++;
    }
    return to;
  }
}
