package dev.verdigris.crr.capture;

import java.util.ArrayList;
import java.util.List;

/// What a local transaction did to rows and has not yet written into their clocks.
///
/// In the order in which it was done, since a clock depends on that. Neighbours to which the same
/// was done are one [Stretch]: a bulk load needs no memory here.
final class PendingClocks {
  enum Deed {
    INSERT,
    UPDATE,
    DELETE,
    /// An update that changed the key, and perhaps more.
    REKEY
  }

  private static final long[] NONE = {};
  private static final int STRETCH_BYTES = 48;

  /// The same deed done to rows that were touched for the first time one after the other.
  static final class Stretch {
    final Deed deed;
    final int table;

    /// As [dev.verdigris.crr.tables.TouchedRows] counts them.
    final int first;

    /// The row that a new key was given to.
    final int old;

    /// Of an update: see [ChangedColumns].
    final long[] changed;

    private int count = 1;

    private Stretch(Deed deed, int table, int first, int old, long[] changed) {
      this.deed = deed;
      this.table = table;
      this.first = first;
      this.old = old;
      this.changed = changed;
    }

    int end() {
      return first + count;
    }
  }

  private final List<Stretch> stretches = new ArrayList<>();
  // Where the statement under way began.
  private int stretchesBefore;
  private int countBefore;

  List<Stretch> stretches() {
    return stretches;
  }

  /// What it takes of memory, about.
  long sizeBytes() {
    return (long) STRETCH_BYTES * stretches.size();
  }

  void clear() {
    stretches.clear();
    beginStatement();
  }

  void add(Deed deed, int table, int row) {
    Stretch last = stretches.isEmpty() ? null : stretches.getLast();
    if (last != null && last.deed == deed && last.table == table && last.end() == row) {
      last.count++;
    } else {
      stretches.add(new Stretch(deed, table, row, row, NONE));
    }
  }

  void addUpdate(int table, int row, ChangedColumns changed) {
    Stretch last = stretches.isEmpty() ? null : stretches.getLast();
    if (last == null
        || last.deed != Deed.UPDATE
        || last.table != table
        || !changed.is(last.changed)) {
      stretches.add(new Stretch(Deed.UPDATE, table, row, row, changed.copy()));
    } else if (last.end() == row) {
      last.count++;
    } else {
      stretches.add(new Stretch(Deed.UPDATE, table, row, row, last.changed));
    }
  }

  void addRekey(int table, int oldRow, int row, ChangedColumns changed) {
    stretches.add(new Stretch(Deed.REKEY, table, row, oldRow, changed.copy()));
  }

  /// What is added from now on is of another statement.
  void beginStatement() {
    stretchesBefore = stretches.size();
    countBefore = stretches.isEmpty() ? 0 : stretches.getLast().count;
  }

  /// Forgets what the last statement did.
  void undoStatement() {
    stretches.subList(stretchesBefore, stretches.size()).clear();
    if (!stretches.isEmpty()) {
      stretches.getLast().count = countBefore;
    }
  }
}
