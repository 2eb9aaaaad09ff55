package dev.verdigris.crr.capture;

import java.util.ArrayList;
import java.util.List;

/// The row operations of a local transaction whose clocks have not been written yet.
///
/// They are kept in execution order, because the resulting clocks depend on it. Consecutive rows
/// with the same operation form one [Run], so a bulk load needs almost no memory here.
final class PendingClocks {
  enum Operation {
    INSERT,
    UPDATE,
    DELETE,
    /// An update that changed the key, and possibly other columns.
    REKEY
  }

  private static final long[] NONE = {};
  private static final int RUN_BYTES = 48;

  /// One operation applied to rows with consecutive indexes.
  static final class Run {
    final Operation operation;
    final int table;

    /// The index of the first row in [dev.verdigris.crr.tables.TouchedRows].
    final int first;

    /// For a key change, the index of the old key.
    final int old;

    /// For an update, the changed columns; see [ChangedColumns].
    final long[] changed;

    private int count = 1;

    private Run(Operation operation, int table, int first, int old, long[] changed) {
      this.operation = operation;
      this.table = table;
      this.first = first;
      this.old = old;
      this.changed = changed;
    }

    int end() {
      return first + count;
    }
  }

  private final List<Run> runs = new ArrayList<>();
  // The number of runs when the current statement began.
  private int runsBefore;
  private int countBefore;

  List<Run> runs() {
    return runs;
  }

  /// Returns the approximate memory use.
  long sizeBytes() {
    return (long) RUN_BYTES * runs.size();
  }

  void clear() {
    runs.clear();
    beginStatement();
  }

  void add(Operation operation, int table, int row) {
    Run last = runs.isEmpty() ? null : runs.getLast();
    if (last != null && last.operation == operation && last.table == table && last.end() == row) {
      last.count++;
    } else {
      runs.add(new Run(operation, table, row, row, NONE));
    }
  }

  void addUpdate(int table, int row, ChangedColumns changed) {
    Run last = runs.isEmpty() ? null : runs.getLast();
    if (last == null
        || last.operation != Operation.UPDATE
        || last.table != table
        || !changed.matches(last.changed)) {
      runs.add(new Run(Operation.UPDATE, table, row, row, changed.copy()));
    } else if (last.end() == row) {
      last.count++;
    } else {
      runs.add(new Run(Operation.UPDATE, table, row, row, last.changed));
    }
  }

  void addRekey(int table, int oldRow, int row, ChangedColumns changed) {
    runs.add(new Run(Operation.REKEY, table, row, oldRow, changed.copy()));
  }

  /// Marks the start of a statement, for [#undoStatement].
  void beginStatement() {
    runsBefore = runs.size();
    countBefore = runs.isEmpty() ? 0 : runs.getLast().count;
  }

  /// Discards the operations of the last statement.
  void undoStatement() {
    runs.subList(runsBefore, runs.size()).clear();
    if (!runs.isEmpty()) {
      runs.getLast().count = countBefore;
    }
  }
}
