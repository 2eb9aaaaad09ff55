package dev.verdigris.crr.discards;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.conflicts.WriteTimes;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.types.DiscardedWrite.Cause;
import dev.verdigris.crr.types.HostOwnedTables;
import dev.verdigris.model.SqlValue;
import dev.verdigris.verify.RowState;
import java.util.function.Function;
import java.util.function.Predicate;

/// Lists the rows that this node removes or keeps without having merged their deletion. Such a decision
/// rests on indirect evidence, so an operator must be able to reverse it.
public final class MissedDeletionLog {
  private final EngineSql sql;
  private final Sites sites;
  private final DiscardLog log;

  public MissedDeletionLog(EngineSql sql, Sites sites, DiscardLog log) {
    this.sql = sql;
    this.sites = sites;
    this.log = log;
  }

  /// Lists the values of a row that is about to be removed. Those that the deletion probably replaced on
  /// purpose never fill more than half of the log, so that they displace no lost write.
  ///
  /// @param isConcurrent whether the deletion cannot have seen a write
  public void addRemoved(ReplicatedTable table, RowState row, Predicate<Stamp> isConcurrent) {
    RowKey key = keyOf(table, row);
    if (Names.isInternal(key.table()) || HostOwnedTables.contains(key.table())) {
      return;
    }
    if (row.stamps().stream().noneMatch(isConcurrent) && !log.isHalfEmpty()) {
      return;
    }
    Function<Stamp, Cause> causeOf =
        stamp -> isConcurrent.test(stamp) ? Cause.DELETE : Cause.COLLECTED;
    row.cells()
        .forEach((identity, cell) -> {
          String column =
              DiscardDetector.visibleName(
                  table.columns().get(table.columnWithIdentity(identity)), identity);
          log.add(
              causeOf.apply(cell.stamp()),
              key,
              column,
              side(cell.value(), cell.stamp()),
              DiscardLog.Side.UNKNOWN);
        });
    if (row.cells().isEmpty()) {
      row.stamps().forEach(stamp -> addRow(causeOf.apply(stamp), key, stamp));
    }
  }

  /// Lists a row that is kept although it may have been deleted. The entry has no values, so it may also
  /// be of an internal table.
  public void addRevived(ReplicatedTable table, RowState row) {
    if (!HostOwnedTables.contains(table.name()) && !row.stamps().isEmpty()) {
      addRow(Cause.REVIVED, keyOf(table, row), row.stamps().getLast());
    }
  }

  /// Lists a kept row that looks like a new one. A whole import can consist of those, so they never fill more
  /// than half of the log.
  public void addRevivedOrNew(ReplicatedTable table, RowState row) {
    if (log.isHalfEmpty()) {
      addRevived(table, row);
    }
  }

  private void addRow(Cause cause, RowKey key, Stamp stamp) {
    if (!log.has(cause, key, stamp.version().value())) {
      log.add(cause, key, null, side(SqlValue.NULL, stamp), DiscardLog.Side.UNKNOWN);
    }
  }

  private static RowKey keyOf(ReplicatedTable table, RowState row) {
    return new RowKey(DiscardDetector.visibleName(table.name(), table.identity()), row.key());
  }

  private DiscardLog.Side side(SqlValue value, Stamp stamp) {
    long site = sites.ordinal(stamp.site());
    long version = stamp.version().value();
    return new DiscardLog.Side(value, site, version, WriteTimes.ofVersion(sql, site, version));
  }
}
