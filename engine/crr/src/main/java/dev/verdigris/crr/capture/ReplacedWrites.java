package dev.verdigris.crr.capture;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.CausalContext;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the [CausalContext] of a local transaction from the clocks of the rows that it changes.
/// The methods may be called from within an SQL function.
public final class ReplacedWrites {
  /// The number of versions that are remembered in order to read each log header only once.
  private static final int REMEMBERED_MAX = 4_096;

  private record Version(long site, long number) {}

  private final EngineSql sql;
  private final Sites sites;
  private final VersionLog log;
  private final ClockRow clock = new ClockRow();
  private final Map<Integer, CachedSql> clockQueries = new HashMap<>();
  private Set<Version> added = new HashSet<>();
  private Version last = new Version(-1, 0);
  private CausalContext.Builder context = new CausalContext.Builder();
  private int lastTable;
  private boolean isKnown;
  private boolean isEmpty;

  private record CachedSql(ReplicatedTable table, String select) {}

  public ReplacedWrites(EngineSql sql, Sites sites, VersionLog log) {
    this.sql = sql;
    this.sites = sites;
    this.log = log;
  }

  void begin() {
    added = new HashSet<>();
    last = new Version(-1, 0);
    context = new CausalContext.Builder();
    lastTable = -1;
    isKnown = sql.recordsDiscards();
    isEmpty = false;
  }

  /// Records that the transaction writes clocks without reading them.
  void markUnknown() {
    isKnown = false;
  }

  /// Returns false if none of the transaction's rows had a clock.
  boolean mayHaveAny() {
    return !isKnown || !added.isEmpty();
  }

  /// Makes peers treat everything that the transaction replaces as discarded.
  public void claimNothing() {
    isEmpty = true;
  }

  /// Returns the context of the transaction, or null if it is unknown.
  public @Nullable CausalContext context() {
    return !isKnown
        ? null
        : isEmpty || added.isEmpty() ? CausalContext.EMPTY : context.build(sites.actor(Sites.OWN));
  }

  /// Adds every row and tombstone of a table, because the table or one of its columns is dropped.
  public void addTable(ReplicatedTable table) {
    if (table.id() == lastTable) {
      return; // dropping a table also drops each column
    }
    lastTable = table.id();
    Statement rows = sql.get(new TableSql(table).selectClocks(false)).bindLong(1, -1);
    addClocks(table, rows, table.keys().size());
  }

  /// Adds a modified row whose clock has not been written yet.
  void addRow(ReplicatedTable table, TouchedRows touched, int row) {
    CachedSql cached = clockQueries.get(table.id());
    if (cached == null || cached.table() != table) {
      if (cached != null) {
        clockQueries.clear(); // the schema has changed, and may have lost tables
      }
      cached = new CachedSql(table, new TableSql(table).selectClock());
      clockQueries.put(table.id(), cached);
    }
    addClocks(table, KeyBinder.of(sql.get(cached.select()), 1).bind(touched, row), 0);
  }

  private void addClocks(ReplicatedTable table, Statement rows, int first) {
    try {
      while (rows.step()) {
        clock.read(table, rows, first);
        addClock(clock.site(), clock.version(), clock.cells());
      }
    } finally {
      rows.reset();
    }
  }

  /// Adds the writes of a row's cells or, if it has none, of its sentinel. Cells are written on top
  /// of the sentinel, so their contexts include it.
  void addClock(long site, long version, PackedCells cells) {
    boolean hasCells = false;
    for (int column = 0; isKnown && column < cells.columns(); column++) {
      if (cells.isPresent(column)) {
        hasCells = true;
        add(cells.site(column), cells.version(column));
      }
    }
    if (isKnown && !hasCells) {
      add(site, version);
    }
  }

  private void add(long site, long number) {
    if (site == last.site() && number == last.number()) {
      return;
    }
    last = new Version(site, number);
    if (added.size() == REMEMBERED_MAX) {
      added.clear();
    }
    // The transaction's own version has no log yet.
    VersionLog.Header header = added.add(last) ? log.cachedHeader(site, number) : null;
    if (header != null) {
      context.add(sites.actor(site), number, header.timestamp(), header.context());
    }
  }
}
