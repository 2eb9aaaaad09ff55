package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Timestamp;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Finds when cells were written. All nodes with the same clocks get the same time.
public final class WriteTimes {
  private WriteTimes() {}

  /// Returns the timestamp of a version, or zero if it has no log. It has one as long as a row
  /// carries its stamp.
  public static Timestamp ofVersion(EngineSql sql, long site, long version) {
    return sql.query(
            "SELECT ts FROM __vg_log WHERE site = ?1 AND version = ?2 LIMIT 1", site, version)
        .firstOr(Timestamp.ZERO, row -> new Timestamp(row.columnLong(0)));
  }

  /// Returns the time of the latest write to these columns of a row. If none has a clock, as for
  /// key and generated columns, it is the time of the latest write to the row.
  static Timestamp latest(
      EngineSql sql, ReplicatedTable table, PackedKey key, List<String> columns) {
    ClockRow clock = ClockRow.find(sql, table, key);
    if (clock == null) {
      return Timestamp.ZERO;
    }
    PackedCells cells = clock.cells();
    List<Integer> written =
        IntStream.range(0, table.columns().size()).filter(cells::isPresent).boxed().toList();
    List<Integer> involved =
        written.stream().filter(column -> columns.contains(table.columns().get(column))).toList();
    return (involved.isEmpty() ? written : involved)
        .stream()
            .map(column -> ofVersion(sql, cells.site(column), cells.version(column)))
            .max(Comparator.naturalOrder())
            .orElseGet(() -> ofVersion(sql, clock.site(), clock.version()));
  }
}
