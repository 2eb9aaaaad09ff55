package dev.verdigris.importer;

import dev.verdigris.crdt.Cell;
import dev.verdigris.crdt.RowClock;
import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.MetadataImporter;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The cr-sqlite clocks of one row, converted to the Verdigris model.
///
/// The sentinel's column version is the causal length, which is 1 if there is no sentinel. Column
/// version 0 marks a value from before the row was reinserted. It loses to every write, just like a
/// cell without a clock.
final class SourceClock {
  private final @Nullable Cell[] cells;
  private final long[] seqs;
  private final Timestamp[] timestamps;
  private long causalLength = 1;
  private @Nullable Stamp sentinel;
  private long sentinelSeq;
  private Timestamp sentinelTimestamp = Timestamp.ZERO;

  SourceClock(int columns) {
    cells = new Cell[columns];
    seqs = new long[columns];
    timestamps = new Timestamp[columns];
  }

  /// Sets the sentinel.
  ///
  /// @param stamp null if its version was not applied
  void setSentinel(long length, @Nullable Stamp stamp, long seq, Timestamp timestamp) {
    causalLength = Math.max(length, 1);
    sentinel = stamp;
    sentinelSeq = Math.max(seq, 0);
    sentinelTimestamp = timestamp;
  }

  void setCell(int column, long columnVersion, Stamp stamp, long seq, Timestamp timestamp) {
    if (columnVersion > 0) {
      cells[column] = new Cell(columnVersion, stamp);
      seqs[column] = Math.max(seq, 0);
      timestamps[column] = timestamp;
    }
  }

  /// Merges the clocks that cr-sqlite kept for another spelling of the same key. It is unknown
  /// which spelling the row's values belong to, so for equal column versions the greater stamp
  /// wins.
  void merge(SourceClock other) {
    if (other.causalLength > causalLength) {
      causalLength = other.causalLength;
      sentinel = null;
      Arrays.fill(cells, null);
    }
    if (other.causalLength < causalLength) {
      return;
    }
    if (other.sentinel != null && (sentinel == null || other.sentinel.isAfter(sentinel))) {
      sentinel = other.sentinel;
      sentinelSeq = other.sentinelSeq;
      sentinelTimestamp = other.sentinelTimestamp;
    }
    for (int column = 0; column < cells.length; column++) {
      Cell current = cells[column];
      Cell incoming = other.cells[column];
      if (incoming != null
          && (current == null || BY_COLUMN_VERSION.compare(incoming, current) > 0)) {
        cells[column] = incoming;
        seqs[column] = other.seqs[column];
        timestamps[column] = other.timestamps[column];
      }
    }
  }

  private static final Comparator<Cell> BY_COLUMN_VERSION =
      Comparator.comparingLong(Cell::columnVersion).thenComparing(Cell::stamp);

  /// Returns the column version of each cell, or all zeros for a deleted row.
  long[] columnVersions() {
    return Arrays.stream(cells)
        .mapToLong(cell -> cell == null || !isAlive() ? 0 : cell.columnVersion())
        .toArray();
  }

  long causalLength() {
    return causalLength;
  }

  boolean isAlive() {
    return causalLength % 2 == 1;
  }

  /// Returns whether the sentinel or any cell identifies a writer.
  boolean hasWriter() {
    return sentinel != null || isAlive() && !Arrays.stream(cells).allMatch(cell -> cell == null);
  }

  RowClock toRowClock() {
    return new RowClock(
        causalLength,
        sentinel,
        Arrays.asList(isAlive() ? cells : new @Nullable Cell[cells.length]));
  }

  /// Adds a log entry for every sequence number that cr-sqlite assigned to the row, so that
  /// sequence numbers mean the same on all imported nodes.
  void addLogEntries(PackedKey key, MetadataImporter.Rows target) {
    if (sentinel != null) {
      target.addLogEntry(key, sentinel, new Seq(sentinelSeq), sentinelTimestamp);
    }
    for (int column = 0; isAlive() && column < cells.length; column++) {
      Cell cell = cells[column];
      if (cell != null) {
        target.addLogEntry(key, cell.stamp(), new Seq(seqs[column]), timestamps[column]);
      }
    }
  }
}
