package dev.verdigris.crr.reap;

import dev.verdigris.crr.capture.LastWriteWins;
import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.LogPruner;
import dev.verdigris.model.PackedKey;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.verify.InitialLengths;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Garbage-collects tombstones, [dropped columns][DroppedColumns] and [empty absent tables][EmptyTables].
/// Scanning works on any connection, including a read-only one, while [#remove] needs the write
/// connection. Only one scan of a database may run at a time.
///
/// A tombstone is removed only once the [GcMarks] cover it. The horizon tells peers that they may have
/// missed it. The initial causal length keeps a reinserted key from losing to another node's copy of it.
public final class Reaper {
  private final EngineSql sql;
  private final Tables tables;
  private final ClockScanner scanner;
  private final LogPruner pruner;
  private final Sites sites;
  private long cachedSite = -1;
  private long cachedVersion;
  private long cachedSeconds;

  public Reaper(EngineSql sql) {
    this(sql, new Tables(sql));
  }

  /// Creates a reaper that shares a table cache.
  ///
  /// @param tables the tables of the same connection, which its owner keeps up to date
  public Reaper(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
    this.scanner = new ClockScanner(sql, tables);
    this.pruner = new LogPruner(sql);
    this.sites = new Sites(sql);
  }

  /// A scan position between two clocks.
  ///
  /// @param after the last key scanned, or null at the start of the table
  /// @param emptyTables null until all clocks have been scanned
  public record Position(int table, @Nullable PackedKey after, @Nullable EmptyTables emptyTables) {
    public static final Position START = new Position(0, null, null);
  }

  /// Selects the tombstones of a table that may be removed.
  ///
  /// @param before only deletions before this time qualify, in seconds since the Unix epoch
  /// @param filter an SQL condition on the key columns, or null for none
  public record Rule(long before, @Nullable String filter) {}

  /// Returns a table's rule, or null to keep all its tombstones.
  @FunctionalInterface
  public interface Rules {
    @Nullable Rule of(String table);
  }

  /// A tombstone as the scan saw it. It is removed only if it is still unchanged.
  record Tombstone(int table, PackedKey key, long causalLength, long site, long version) {}

  /// Something other than a tombstone that a scan has found.
  interface Garbage {
    void removeIfUnchanged(EngineSql sql, Tables tables);
  }

  /// Marks that cover some tombstones.
  public record Marks(GcHorizon horizon, InitialLengths lengths) {
    public static final Marks NONE = new Marks(GcHorizon.EMPTY, InitialLengths.NONE);

    public Marks plus(Marks other) {
      return new Marks(horizon.withAll(other.horizon.entries()), lengths.max(other.lengths));
    }
  }

  /// The result of one scan step.
  ///
  /// @param seen the number of tombstones scanned, including those that are kept
  /// @param unlimited how many of those have no rule, and are kept forever
  /// @param marks what must be stored before `tombstones` can be removed
  /// @param next where the next step starts, or null if the scan is complete
  public record ScanResult(
      List<Tombstone> tombstones,
      List<Garbage> others,
      long seen,
      long unlimited,
      Marks marks,
      @Nullable Position next) {
    public boolean isEmpty() {
      return tombstones.isEmpty() && others.isEmpty();
    }
  }

  /// Scans the clocks after a position, in its own transaction.
  ///
  /// @param clocksMax the maximum number of clocks to scan
  public ScanResult scan(Position from, int clocksMax, Rules rules) {
    if (from.emptyTables() != null) {
      return from.emptyTables().scan(pruner, clocksMax);
    }
    sql.control("BEGIN");
    try {
      tables.refresh();
      var removable = new ArrayList<Tombstone>();
      var others = new ArrayList<Garbage>();
      ReplicatedTable table = scanner.tableAt(from);
      if (table == null) {
        return new ScanResult(
            removable, others, 0, 0, Marks.NONE, EmptyTables.start(sql, tables, rules));
      }
      Rule rule = ruleOf(table, rules);
      long dropsBefore = rule == null || rule.filter() != null ? 0 : rule.before();
      var dropped =
          new DroppedColumns(sql, new DropMarks(sql, tables), table, dropsBefore, this::secondsOf);
      if (from.after() == null) {
        dropped.findUnused(others);
      }
      long[] seen = {0};
      Position next =
          scanner.step(
              from,
              clocksMax,
              (_, clock, key) -> {
                if (clock.isAlive()) {
                  dropped.findCells(clock.cells(), key, others);
                  return;
                }
                seen[0]++;
                if (rule != null
                    && clock.hasSentinel()
                    && LastWriteWins.isCollectable(table, clock.causalLength(), rule.before())
                    && secondsOf(clock.site(), clock.version()) < rule.before()) {
                  PackedKey rowKey = key.get();
                  if (rule.filter() == null || matchesFilter(table, rowKey, rule.filter())) {
                    removable.add(
                        new Tombstone(
                            table.id(),
                            rowKey,
                            clock.causalLength(),
                            clock.site(),
                            clock.version()));
                  }
                }
              });
      return new ScanResult(
          removable,
          others,
          seen[0],
          rule == null && !isInternal(table) ? seen[0] : 0,
          marksFor(table, removable),
          next);
    } finally {
      sql.control("COMMIT");
    }
  }

  /// Internal tables, which hold users, revocations and the schema, keep their tombstones.
  static @Nullable Rule ruleOf(ReplicatedTable table, Rules rules) {
    return isInternal(table) ? null : rules.of(table.name());
  }

  private static boolean isInternal(ReplicatedTable table) {
    return Names.isInternal(Identities.initialName(table.identity()));
  }

  private Marks marksFor(ReplicatedTable table, List<Tombstone> tombstones) {
    GcHorizon horizon = GcHorizon.EMPTY;
    long bound = 0;
    for (Tombstone each : tombstones) {
      horizon = horizon.with(sites.actor(each.site()), each.version());
      bound = Math.max(bound, LastWriteWins.collectionBound(table, each.causalLength()));
    }
    return new Marks(horizon, InitialLengths.NONE.with(table.identity(), bound + 1));
  }

  /// Returns when a version was written. One without a log has an unknown age and never qualifies.
  private long secondsOf(long site, long version) {
    if (site != cachedSite || version != cachedVersion) {
      cachedSeconds =
          sql.query(
                  "SELECT ts FROM __vg_log WHERE site = ?1 AND version = ?2 LIMIT 1", site, version)
              .firstOr(Long.MAX_VALUE, row -> row.columnLong(0) >>> Integer.SIZE);
      cachedSite = site;
      cachedVersion = version;
    }
    return cachedSeconds;
  }

  private boolean matchesFilter(ReplicatedTable table, PackedKey key, String filter) {
    try {
      return sql.queryByKey(new TableSql(table).selectIf(filter), key).exist();
    } catch (SqliteException e) {
      if (e.isDiskError() || e.isBusy()) {
        throw e;
      }
      throw new InvalidFilterException(table.name(), e.message(), e);
    }
  }

  /// Removes what a scan has found, is unchanged and is covered by the marks, within the current transaction. The caller must
  /// then refresh the tables.
  ///
  /// @return the number of tombstones removed
  public int remove(ScanResult result) {
    int removed = 0;
    var marks = new GcMarks(sql);
    for (Tombstone tombstone : result.tombstones()) {
      ReplicatedTable table = tables.findById(tombstone.table());
      if (table != null
          && tombstone.causalLength() < table.initialCausalLength()
          && tombstone.version() <= marks.horizonOf(sites.actor(tombstone.site()))) {
        int next = tombstone.key().valueCount() + 1;
        KeyBinder.bind(sql.get(new TableSql(table).deleteClock()), tombstone.key())
            .bindLong(next, tombstone.causalLength())
            .bindLong(next + 1, tombstone.site())
            .bindLong(next + 2, tombstone.version())
            .run();
        removed += (int) sql.connection().changes();
      }
    }
    result.others().forEach(garbage -> garbage.removeIfUnchanged(sql, tables));
    return removed;
  }
}
