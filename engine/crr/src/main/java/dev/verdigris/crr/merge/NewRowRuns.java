package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.ClockBatchSize;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.Change;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.List;

/// Finds runs of new, fully written rows in a version, and inserts their identical clocks with one
/// statement.
final class NewRowRuns {
  private final EngineSql sql;
  private final ReplicatedTable table;

  /// Whether all fully written new rows have identical clocks, so that they can be inserted in
  /// batches.
  private final boolean canBatchClocks;

  private final String insertFewClocks;
  private final String insertManyClocks;

  NewRowRuns(EngineSql sql, ReplicatedTable table, boolean hasUserTriggers) {
    this.sql = sql;
    this.table = table;
    this.canBatchClocks =
        table.isPresent()
            && !hasUserTriggers
            && table.hasAllColumns()
            && table.initialColumns() == table.columns().size()
            && table.initialColumns() > 0;
    var mergeSql = new MergeSql(table);
    this.insertFewClocks = mergeSql.insertClocks(ClockBatchSize.FEW);
    this.insertManyClocks = mergeSql.insertClocks(ClockBatchSize.MANY);
  }

  /// Finds the end of a run of rows that, judging by their changes, are new and fully written. The
  /// run is limited to [one batch][ClockBatchSize].
  ///
  /// @param columns the column ID of each change
  /// @param to the upper bound for the end
  /// @return `from` if the first row does not qualify
  int endOfNewRows(List<Change> changes, int[] columns, int from, int to) {
    int width = table.columns().size();
    if (!canBatchClocks) {
      return from;
    }
    int row = from;
    long causalLength = changes.get(from).causalLength();
    int end = Math.min(to, from + ClockBatchSize.MANY * width);
    while ((causalLength == 1 || causalLength == table.initialCausalLength())
        && row + width <= end
        && isNew(changes, columns, causalLength, row, width)) {
      row += width;
    }
    boolean lastRowContinues =
        row > from && row < to && changes.get(row).key().equals(changes.get(row - 1).key());
    int rows = (row - from) / width - (lastRowContinues ? 1 : 0);
    return from + (rows < ClockBatchSize.FEW ? rows : ClockBatchSize.of(rows)) * width;
  }

  private static boolean isNew(
      List<Change> changes, int[] columns, long causalLength, int from, int width) {
    PackedKey key = changes.get(from).key();
    for (int i = 0; i < width; i++) {
      Change change = changes.get(from + i);
      if (columns[from + i] != i
          || change.causalLength() != causalLength
          || change.columnVersion() != 1
          || !change.key().equals(key)) {
        return false;
      }
    }
    return true;
  }

  /// Inserts the clocks of a [run of new rows][#endOfNewRows] if it is long enough and none of the
  /// rows has a clock.
  ///
  /// @return whether they were inserted. If not, nothing was written
  boolean insertClocks(long site, long version, List<Change> changes, int from, int to) {
    int width = table.columns().size();
    if (!canBatchClocks || to - from < ClockBatchSize.FEW * width) {
      return false;
    }
    int rows = (to - from) / width;
    Statement insert =
        sql.get(rows == ClockBatchSize.MANY ? insertManyClocks : insertFewClocks)
            .bindLong(1, site)
            .bindLong(2, version);
    for (int i = 0; i < rows; i++) {
      KeyBinder.of(insert, 4 + i * table.keys().size()).bind(changes.get(from + i * width).key());
    }
    try {
      long causalLength = changes.get(from).causalLength();
      (causalLength == 1 ? insert.bindNull(3) : insert.bindLong(3, -causalLength)).run();
      return true;
    } catch (SqliteException e) {
      if (e.isConstraint()) {
        return false;
      }
      throw e;
    }
  }
}
