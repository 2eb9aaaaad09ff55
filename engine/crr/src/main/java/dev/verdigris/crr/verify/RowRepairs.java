package dev.verdigris.crr.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.conflicts.ExpressionFailures;
import dev.verdigris.crr.discards.MissedDeletionLog;
import dev.verdigris.crr.merge.Merger;
import dev.verdigris.crr.merge.TableRows;
import dev.verdigris.crr.merge.UnknownSchemaRegistry;
import dev.verdigris.crr.merge.UnmergeableException;
import dev.verdigris.crr.merge.UnstorableRowException;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.RangeSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.Change;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import dev.verdigris.verify.CellState;
import dev.verdigris.verify.LogPosition;
import dev.verdigris.verify.RowRepair;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Writes repairs within the current transaction, which must be in merge mode.
///
/// A repair first discards the wrong part of a row's clock, and then merges the right cells under
/// their original versions. It creates no version, so it cannot override any write on another node.
public final class RowRepairs {
  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final Merger merger;
  private final VersionLog log;
  private final MissedDeletionLog missedDeletions;
  private final Preparations preparations;

  /// The schema changes that a repair may need.
  ///
  /// @param raiseInitialCausalLength raises that of a table to at least the given value
  public record Preparations(
      UnknownSchemaRegistry unknownSchema,
      ExpressionFailures expressionFailures,
      ObjLongConsumer<String> raiseInitialCausalLength) {}

  public RowRepairs(
      EngineSql sql,
      Tables tables,
      Sites sites,
      Merger merger,
      VersionLog log,
      MissedDeletionLog missedDeletions,
      Preparations preparations) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.merger = merger;
    this.log = log;
    this.missedDeletions = missedDeletions;
    this.preparations = preparations;
  }

  /// Repairs one row. If this throws, the transaction must be rolled back.
  ///
  /// @param changed receives the row if clients can see it
  /// @return false if the row has changed since it was judged, in which case nothing was written
  /// @throws IllegalStateException if the local schema cannot store the row
  public boolean repair(TableRef ref, RowRepair repair, Consumer<RowKey> changed) {
    RowState target = repair.target();
    PackedKey key = target.key();
    ReplicatedTable table = tables.findByIdentity(ref.name(), ref.keyColumns());
    RowState current =
        table == null ? RowState.absent(key) : new RowStates(sql, sites, table).read(key);
    if (current.fingerprint() != repair.expected()) {
      return false;
    }
    if (table != null
        && current.isAlive()
        && !current.isDamaged()
        && target.causalLength() != current.causalLength()
        && mayHaveLostTombstone(table, current)) {
      missedDeletions.addRemoved(table, current, _ -> true);
    }
    boolean keepsRow = !current.isDamaged() && current.causalLength() == target.causalLength();
    SortedMap<String, CellState> cells = new TreeMap<>(target.cells());
    cells
        .entrySet()
        .removeIf(
            cell -> keepsRow && cell.getValue().hasSameContent(current.cells().get(cell.getKey())));
    if (table != null && keepsRow) {
      clearCellClocks(table, key, cells.keySet());
    } else if (table != null
        && (current.isDamaged() || target.causalLength() < current.causalLength())) {
      var rows = new TableRows(sql, sites, table);
      sql.withoutForeignKeys(() -> rows.remove(key));
      KeyBinder.bind(sql.get(new RangeSql(table).deleteClock()), key).run();
    }
    if (target.causalLength() == 0 && current.isAlive()) {
      // This is like collecting the row's tombstone, which a later insert of the key must beat.
      preparations.raiseInitialCausalLength().accept(ref.name(), current.causalLength() + 2);
    }
    SortedMap<Stamp, List<Change>> versions =
        changes(ref, target, keepsRow ? null : target.sentinel(), cells);
    versions.forEach(this::merge);
    table = tables.findByIdentity(ref.name(), ref.keyColumns());
    if (table != null) {
      for (LogPosition position : target.positions()) {
        if (versions.containsKey(position.stamp())) {
          new LogPositions(sql, sites, table).insert(log, key, position);
        }
      }
      requireState(table, target);
      if (restoresCells(current, target) && mayHaveLostTombstone(table, target)) {
        missedDeletions.addRevived(table, target);
      }
      if (table.isPresent()) {
        changed.accept(new RowKey(table.name(), key));
      }
    }
    return true;
  }

  private boolean mayHaveLostTombstone(ReplicatedTable table, RowState row) {
    return row.causalLength() < tables.knownLengths().of(table.identity());
  }

  private static boolean restoresCells(RowState current, RowState target) {
    return target.isAlive()
        && !current.isDamaged()
        && (current.causalLength() < target.causalLength()
            || !current.cells().keySet().containsAll(target.cells().keySet()));
  }

  /// Makes the cells count as never written, so that any merged value replaces them.
  private void clearCellClocks(ReplicatedTable table, PackedKey key, Set<String> columns) {
    ClockRow clock = Objects.requireNonNull(ClockRow.find(sql, table, key));
    columns.stream()
        .mapToInt(table::columnWithIdentity)
        .filter(column -> column >= 0)
        .forEach(column -> clock.cells().set(column, 0, 0, 0));
    KeyBinder.bind(sql.get(new RangeSql(table).updateCells()), key)
        .bindBlob(key.valueCount() + 1, clock.cells().pack(clock.site(), clock.version()))
        .run();
  }

  private static SortedMap<Stamp, List<Change>> changes(
      TableRef table, RowState row, @Nullable Stamp sentinel, SortedMap<String, CellState> cells) {
    var versions = new TreeMap<Stamp, List<Change>>();
    long length = row.causalLength();
    if (sentinel != null) {
      versions
          .computeIfAbsent(sentinel, _ -> new ArrayList<>())
          .add(
              new Change(
                  table.name(), row.key(), Change.ROW, SqlValue.NULL, length, length, Seq.ZERO));
    }
    cells.forEach((column, cell) ->
        versions
            .computeIfAbsent(cell.stamp(), _ -> new ArrayList<>())
            .add(
                new Change(
                    table.name(),
                    row.key(),
                    column,
                    cell.value(),
                    cell.columnVersion(),
                    length,
                    Seq.ZERO)));
    return versions;
  }

  private void merge(Stamp version, List<Change> changes) {
    merger.beginVersion();
    try {
      preparations.unknownSchema().resolveOrRegister(merger, changes);
    } catch (UnmergeableException e) {
      throw new IllegalStateException(e.reason(), e);
    }
    long site = sites.ordinal(version.site());
    sql.control("SAVEPOINT vg_repair");
    try {
      merger.merge(site, version.version().value(), changes, null, (_, _) -> {});
    } catch (UnstorableRowException unstorable) {

      sql.control("ROLLBACK TO vg_repair");
      preparations.expressionFailures().prepare(unstorable.table(), unstorable.hidesRow());
      merger.clearCaches();
      merge(version, changes);
    }
    sql.control("RELEASE vg_repair");
  }

  private void requireState(ReplicatedTable table, RowState target) {
    if (new RowStates(sql, sites, table).read(target.key()).fingerprint() != target.fingerprint()) {
      throw new IllegalStateException(
          "the row does not show the repaired values; a trigger may have changed them");
    }
  }
}
