package dev.verdigris.crr.discards;

import dev.verdigris.crr.conflicts.Placeholder;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.DiscardedWrite.Cause;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records the writes that the schema discards: by resolving a constraint violation that concurrent
/// writes have caused, or by dropping a table or column.
public final class SchemaDiscards {
  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final VersionLog versions;
  private final DiscardLog log;

  /// A row with its clock and its written values.
  private record Row(ReplicatedTable table, PackedKey key, ClockRow clock, List<SqlValue> values) {}

  public SchemaDiscards(
      EngineSql sql, Tables tables, Sites sites, VersionLog versions, DiscardLog log) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.versions = versions;
    this.log = log;
  }

  /// Records the values of a table or column that its drop had not seen.
  ///
  /// @param drop the row of the cluster schema that was merged
  /// @param column the column's ID, or -1 for the whole table
  public void recordDrop(RowKey drop, ReplicatedTable table, int column) {
    DiscardDetector detector = detectorFor(drop);
    if (detector != null) {
      detector.afterDrop(table, column);
    }
  }

  /// Records the written value behind a placeholder, which a local version is about to drop or overwrite.
  public void recordLostValue(String table, Placeholder lost, long version) {
    Row row = Objects.requireNonNull(read(new RowKey(table, lost.key())));
    new DiscardDetector(sql, sites, log, Sites.OWN, version, log.wallTime(), null)
        .addCell(
            Cause.DROP,
            row.table(),
            row.key(),
            row.clock().cells(),
            row.table().columns().indexOf(lost.column()),
            lost.written(),
            null);
  }

  /// Runs the resolution of a conflict, and records the rows that it deletes and the foreign keys
  /// that it changes.
  ///
  /// @param winner the deleted parent, or the row that keeps a unique value
  /// @param version the local version that runs it, which is recorded as the winner if that is null
  /// @param affected all rows that the resolution will modify
  /// @param isForeignKey tests a table and a column
  public void recordResolution(
      @Nullable RowKey winner,
      DbVersion version,
      Collection<RowKey> affected,
      BiPredicate<String, String> isForeignKey,
      Runnable resolution) {
    Row winning = winner == null ? null : read(winner);
    Cause cause = winning != null && winning.clock().isAlive() ? Cause.UNIQUE : Cause.CASCADE;
    DiscardDetector detector =
        winner != null
            ? detectorFor(winner)
            : new DiscardDetector(
                sql, sites, log, Sites.OWN, version.value(), log.wallTime(), null);
    List<Row> rows =
        affected.stream()
            .flatMap(key -> Stream.ofNullable(read(key)))
            .filter(row -> row.clock().isAlive())
            .toList();
    resolution.run();
    for (Row before : rows) {
      ReplicatedTable table = before.table();
      Row after = read(new RowKey(table.name(), before.key()));
      if (detector == null || after == null) {
        continue;
      }
      boolean isDeleted = !after.clock().isAlive();
      boolean isListed = false;
      PackedCells cells = before.clock().cells();
      for (int column = 0; column < cells.columns(); column++) {
        if (cells.isPresent(column)
            && table.hasColumn(column)
            && (isDeleted || isForeignKey.test(table.name(), table.columns().get(column)))) {
          isListed |=
              detector.addCell(
                  cause,
                  table,
                  before.key(),
                  cells,
                  column,
                  before.values().get(column),
                  isDeleted ? null : after.values().get(column));
        }
      }
      if (isDeleted && !isListed) {
        detector.add(
            cause,
            table,
            before.key(),
            null,
            detector.side(SqlValue.NULL, before.clock().site(), before.clock().version()),
            null);
      }
    }
  }

  /// Returns a detector for the version that inserted or deleted a row, or null if it has no clock.
  private @Nullable DiscardDetector detectorFor(RowKey key) {
    Row row = read(key);
    if (row == null) {
      return null;
    }
    long site = row.clock().site();
    long version = row.clock().version();
    VersionLog.Header header = versions.header(site, version);
    return new DiscardDetector(
        sql,
        sites,
        log,
        site,
        version,
        header == null ? Timestamp.ZERO : header.timestamp(),
        header == null ? null : header.context());
  }

  private @Nullable Row read(RowKey key) {
    ReplicatedTable table = Objects.requireNonNull(tables.find(key.table()));
    Statement row = KeyBinder.bind(sql.get(new TableSql(table).selectRowAndClock()), key.key());
    try {
      if (!row.step()) {
        return null;
      }
      var clock = new ClockRow();
      clock.read(table, row, 0);
      List<SqlValue> values =
          IntStream.range(0, table.columns().size())
              .mapToObj(column -> SqlValues.read(row, ClockRow.COLUMNS + column))
              .toList();
      return new Row(table, key.key(), clock, values);
    } finally {
      row.reset();
    }
  }
}
