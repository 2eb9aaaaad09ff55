package dev.verdigris.crr.discards;

import dev.verdigris.crdt.RowMerge;
import dev.verdigris.crr.conflicts.WriteTimes;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.DiscardedWrite.Cause;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Change;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the stored values that one winning version discards without having seen them.
public final class DiscardDetector {
  private final EngineSql sql;
  private final Sites sites;
  private final DiscardLog log;
  private final long site;
  private final long version;
  private final Timestamp time;
  private final @Nullable CausalContext context;

  /// For each dropped table out of which the version moves rows, by identity: the table that receives them.
  private final Map<String, ReplicatedTable> moveTargets = new HashMap<>();

  // The last site that was looked up in the context, and its highest covered version.
  private long lastSite = -1;
  private long lastCovered;

  /// Creates a detector for the winning version `version` of `site`.
  public DiscardDetector(
      EngineSql sql,
      Sites sites,
      DiscardLog log,
      long site,
      long version,
      Timestamp time,
      @Nullable CausalContext context) {
    this.sql = sql;
    this.sites = sites;
    this.log = log;
    this.site = site;
    this.version = version;
    this.time = time;
    this.context = context;
  }

  /// Examines a merge that has changed a row. Call it before the row is written.
  ///
  /// @param values reads the stored value of a column
  public void afterMerge(
      ReplicatedTable table,
      PackedKey key,
      ClockRow before,
      RowMerge after,
      RowMerge.TieBreak values) {
    if (!before.isAlive()) {
      return;
    }
    PackedCells cells = before.cells();
    boolean isSameRow = after.causalLength() == before.causalLength();
    boolean hasCells = false;
    boolean isLost = false;
    boolean isListed = false;
    for (int column = 0; column < cells.columns(); column++) {
      SqlValue written = after.written(column);
      hasCells |= cells.isPresent(column);
      if (!cells.isPresent(column) || isSameRow && written == null) {
        continue;
      }
      // Two writes with one column version are concurrent, whatever the context.
      if (isSameRow && after.columnVersion(column) == cells.columnVersion(column)
          || isConcurrent(cells.site(column), cells.version(column))) {
        isLost = true;
        Cause cause = after.isAlive() ? Cause.OVERWRITE : Cause.DELETE;
        isListed |=
            (table.hasColumn(column) || moveTargets.containsKey(table.identity()))
                && addCell(cause, table, key, cells, column, values.valueOf(column), written);
      }
    }
    if (!after.isAlive()
        && !isListed
        && table.isPresent()
        && (isLost || !hasCells && isConcurrent(before.site(), before.version()))) {
      add(
          Cause.DELETE,
          table,
          key,
          null,
          side(SqlValue.NULL, before.site(), before.version()),
          null);
    }
  }

  /// Lists the rows that another node had deleted although the winning version found them when it dropped
  /// their table. They return if a copy replaces the table, which a later version may do.
  ///
  /// @param deletions the changes with which the version empties the table, before they are merged
  public void beforeDrop(ReplicatedTable table, List<Change> deletions) {
    for (Change deletion : deletions) {
      ClockRow clock = ClockRow.find(sql, table, deletion.key());
      if (clock != null
          && !clock.isAlive()
          && clock.site() != site
          && clock.causalLength() >= deletion.causalLength()) {
        add(
            Cause.REVIVED,
            table,
            deletion.key(),
            null,
            side(SqlValue.NULL, clock.site(), clock.version()),
            null);
      }
    }
  }

  /// Lists the rows that the winning version moves out of a dropped table although another version has deleted them.
  ///
  /// @param inserts the version's changes to the target, before they are merged
  public void beforeMove(ReplicatedTable source, ReplicatedTable target, List<Change> inserts) {
    if (!source.isPresent()) {
      moveTargets.put(source.identity(), target);
    }
    for (PackedKey key : inserts.stream().map(Change::key).distinct().toList()) {
      ClockRow clock = ClockRow.find(sql, source, key);
      // If the target has the key, the deletion belongs to an earlier move or to the drop.
      if (clock != null
          && !clock.isAlive()
          && clock.site() != site
          && ClockRow.find(sql, target, key) == null) {
        add(
            Cause.REVIVED,
            source,
            key,
            null,
            side(SqlValue.NULL, clock.site(), clock.version()),
            null);
      }
    }
  }

  /// Lists the rows that the winning version takes out of a table although this node may have collected their
  /// tombstones. Like those of [#beforeDrop] and [#beforeMove], they return in the table's successor.
  ///
  /// @param deletions the changes with which the version empties the table, before they are merged
  public void listCollectedRows(ReplicatedTable table, List<Change> deletions) {
    String name = visibleName(table.name(), table.identity());
    for (Change deletion : deletions) {
      // The row's causal length is one less, and a row that was inserted after the collection has a
      // greater one.
      if (deletion.causalLength() < table.initialCausalLength()
          && ClockRow.find(sql, table, deletion.key()) == null
          && !Names.isInternal(name)) {
        log.add(
            Cause.REVIVED,
            new RowKey(name, deletion.key()),
            null,
            new DiscardLog.Side(SqlValue.NULL, site, version, time),
            DiscardLog.Side.UNKNOWN);
      }
    }
  }

  /// Examines all rows of a table when the winning version drops it or one of its columns.
  ///
  /// @param dropped the column, or -1 for the whole table
  public void afterDrop(ReplicatedTable table, int dropped) {
    var clock = new ClockRow();
    int keys = table.keys().size();
    try (Statement rows = sql.connection().prepare(new TableSql(table).selectAll())) {
      while (rows.step()) {
        clock.read(table, rows, keys);
        if (clock.isAlive()) {
          var key =
              PackedKey.pack(
                  IntStream.range(0, keys).mapToObj(i -> SqlValues.read(rows, i)).toList());
          PackedCells cells = clock.cells();
          boolean isListed = false;
          for (int column = 0; column < cells.columns(); column++) {
            if ((dropped < 0 || column == dropped)
                && cells.isPresent(column)
                && isConcurrent(cells.site(column), cells.version(column))) {
              isListed |=
                  addCell(
                      Cause.DROP,
                      table,
                      key,
                      cells,
                      column,
                      SqlValues.read(rows, keys + ClockRow.COLUMNS + column),
                      null);
            }
          }
          if (dropped < 0 && !isListed && isConcurrent(clock.site(), clock.version())) {
            add(
                Cause.DROP,
                table,
                key,
                null,
                side(SqlValue.NULL, clock.site(), clock.version()),
                null);
          }
        }
      }
    }
  }

  /// Returns whether the winning version is known not to have replaced a write.
  private boolean isConcurrent(long lostSite, long lostVersion) {
    if (lostSite == site || context == null) {
      return false;
    }
    if (lostSite != lastSite) {
      lastSite = lostSite;
      lastCovered = context.versionOf(sites.actor(lostSite));
    }
    return lostVersion > lastCovered
        && !context.mayCover(WriteTimes.ofVersion(sql, lostSite, lostVersion));
  }

  /// Lists a cell, unless the winner has its value or it is a NULL that an insert left.
  ///
  /// @param winner null if the cell is gone
  /// @return whether it was listed
  boolean addCell(
      Cause cause,
      ReplicatedTable table,
      PackedKey key,
      PackedCells cells,
      int column,
      SqlValue value,
      @Nullable SqlValue winner) {
    if (value.equals(winner) || value.equals(SqlValue.NULL) && cells.columnVersion(column) == 1) {
      return false;
    }
    String name = visibleName(table.columns().get(column), table.columnIdentity(column));
    add(cause, table, key, name, side(value, cells.site(column), cells.version(column)), winner);
    return true;
  }

  /// Lists a write, unless its table is internal and may hold secrets.
  void add(
      Cause cause,
      ReplicatedTable table,
      PackedKey key,
      @Nullable String column,
      DiscardLog.Side lost,
      @Nullable SqlValue winner) {
    ReplicatedTable listed = moveTargets.getOrDefault(table.identity(), table);
    String name = visibleName(listed.name(), listed.identity());
    if (!Names.isInternal(name)) {
      log.add(
          cause,
          new RowKey(name, key),
          column,
          lost,
          new DiscardLog.Side(
              Objects.requireNonNullElse(winner, SqlValue.NULL), site, version, time));
    }
  }

  DiscardLog.Side side(SqlValue value, long lostSite, long lostVersion) {
    return new DiscardLog.Side(
        value, lostSite, lostVersion, WriteTimes.ofVersion(sql, lostSite, lostVersion));
  }

  /// A table or column that is already dropped may have a reserved name.
  static String visibleName(String name, String identity) {
    return Names.maintainsClocks(name) ? Identities.initialName(identity) : name;
  }
}
