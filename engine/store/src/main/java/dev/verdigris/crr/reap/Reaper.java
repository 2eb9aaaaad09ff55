package dev.verdigris.crr.reap;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds tombstones that nobody needs any more. On any connection, also a read-only one; [#remove]
/// on the writer's.
///
/// A row whose key comes again after that must not lose to a tombstone that somebody still has. So
/// it begins in a life that is beyond those of all tombstones that were ever removed: see
/// [ReplicatedTable#firstLife], which must be raised before.
public final class Reaper {
  private final EngineSql sql;
  private final Tables tables;
  private final ClockWalk walk;
  private long datedSite = -1;
  private long datedVersion;
  private long date;

  public Reaper(EngineSql sql) {
    this(sql, new Tables(sql));
  }

  /// @param tables of the same connection; its owner reads them again
  public Reaper(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
    this.walk = new ClockWalk(sql, tables);
  }

  /// A place between two clocks.
  ///
  /// @param after null before the first of the table
  public record Position(int table, @Nullable PackedKey after) {
    public static final Position START = new Position(0, null);
  }

  /// Which tombstones of a table may go.
  ///
  /// @param before those of deletions from before this, in seconds since 1970
  /// @param filter a condition on the key's columns in SQL; null for none
  public record Rule(long before, @Nullable String filter) {}

  /// Gives the rule of a table; null if all its tombstones stay.
  @FunctionalInterface
  public interface Rules {
    @Nullable Rule of(String table);
  }

  /// As it was found: it is removed only if nothing has changed it.
  record Tombstone(int table, PackedKey key, long life, long site, long version) {}

  /// What one step has found.
  ///
  /// @param seen how many tombstones it has seen, those that stay included
  /// @param lastLife the greatest causal length among those that may go; 0 if there are none
  /// @param next where the next step begins; null if this one has seen the end
  public record Found(
      List<Tombstone> tombstones, long seen, long lastLife, @Nullable Position next) {
    public boolean isEmpty() {
      return tombstones.isEmpty();
    }

    public int count() {
      return tombstones.size();
    }
  }

  /// Looks at the clocks after a position, in a transaction of its own.
  ///
  /// @param clocksMax how many clocks it looks at
  public Found look(Position from, int clocksMax, Rules rules) {
    sql.control("BEGIN");
    try {
      tables.refresh();
      var found = new ArrayList<Tombstone>();
      long[] seen = {0};
      Position next =
          walk.step(
              from,
              clocksMax,
              (table, clock, key) -> {
                if (clock.isAlive()) {
                  return;
                }
                seen[0]++;
                Rule rule = rules.of(table.name());
                if (rule != null
                    && clock.hasRecord()
                    && isBefore(clock.site(), clock.version(), rule.before())) {
                  PackedKey of = key.get();
                  if (rule.filter() == null || holds(table, of, rule.filter())) {
                    found.add(
                        new Tombstone(
                            table.id(), of, clock.causalLength(), clock.site(), clock.version()));
                  }
                }
              });
      return new Found(
          found, seen[0], found.stream().mapToLong(Tombstone::life).max().orElse(0), next);
    } finally {
      sql.control("COMMIT");
    }
  }

  /// Whether a version was written before a time. One without a log is of unknown age, and so are
  /// its deletions.
  private boolean isBefore(long site, long version, long seconds) {
    if (site != datedSite || version != datedVersion) {
      Statement row = sql.get("SELECT ts FROM __vg_log WHERE site = ?1 AND version = ?2 LIMIT 1");
      row.bindLong(1, site).bindLong(2, version);
      date = row.step() ? row.columnLong(0) >>> Integer.SIZE : Long.MAX_VALUE;
      row.reset();
      datedSite = site;
      datedVersion = version;
    }
    return date < seconds;
  }

  private boolean holds(ReplicatedTable table, PackedKey key, String filter) {
    try {
      Statement row = KeyBinder.bind(sql.get(new TableSql(table).selectIf(filter)), key);
      try {
        return row.step();
      } finally {
        row.reset();
      }
    } catch (SqliteException e) {
      if (e.isOfDisk() || e.isBusy()) {
        throw e;
      }
      throw new BadFilter(table.name(), e.message(), e);
    }
  }

  /// Removes what was found and has not changed, within the transaction under way.
  ///
  /// @return how many tombstones are gone
  public int remove(Found found) {
    int removed = 0;
    for (Tombstone tombstone : found.tombstones()) {
      ReplicatedTable table = tables.findById(tombstone.table());
      if (table != null && tombstone.life() < table.firstLife()) {
        int next = tombstone.key().valueCount() + 1;
        KeyBinder.bind(sql.get(new TableSql(table).deleteClock()), tombstone.key())
            .bindLong(next, tombstone.life())
            .bindLong(next + 1, tombstone.site())
            .bindLong(next + 2, tombstone.version())
            .run();
        removed += (int) sql.connection().changes();
      }
    }
    return removed;
  }
}
