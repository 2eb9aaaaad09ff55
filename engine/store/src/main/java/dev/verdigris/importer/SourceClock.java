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

/// What cr-sqlite knows of one row, in our terms.
///
/// The sentinel's column version is the causal length, which is one without a sentinel. A column
/// version of zero marks a value of a life before, which loses to everything: as no clock does.
final class SourceClock {
  private final @Nullable Cell[] cells;
  private final long[] seqs;
  private final Timestamp[] timestamps;
  private long causalLength = 1;
  private @Nullable Stamp record;
  private long recordSeq;
  private Timestamp recordTimestamp = Timestamp.ZERO;

  SourceClock(int columns) {
    cells = new Cell[columns];
    seqs = new long[columns];
    timestamps = new Timestamp[columns];
  }

  /// @param stamp null if it is of no version that is held
  void sentinel(long length, @Nullable Stamp stamp, long seq, Timestamp timestamp) {
    causalLength = Math.max(length, 1);
    record = stamp;
    recordSeq = Math.max(seq, 0);
    recordTimestamp = timestamp;
  }

  void cell(int column, long columnVersion, Stamp stamp, long seq, Timestamp timestamp) {
    if (columnVersion > 0) {
      cells[column] = new Cell(columnVersion, stamp);
      seqs[column] = Math.max(seq, 0);
      timestamps[column] = timestamp;
    }
  }

  /// Takes in what cr-sqlite knows of the same row under another spelling of its key, by the
  /// merge rule. Which of the two the row's values belong to is not known, so of cells with the
  /// same column version the greater stamp remains.
  void merge(SourceClock other) {
    if (other.causalLength > causalLength) {
      causalLength = other.causalLength;
      record = null;
      Arrays.fill(cells, null);
    }
    if (other.causalLength < causalLength) {
      return;
    }
    if (other.record != null && (record == null || other.record.isAfter(record))) {
      record = other.record;
      recordSeq = other.recordSeq;
      recordTimestamp = other.recordTimestamp;
    }
    for (int column = 0; column < cells.length; column++) {
      Cell here = cells[column];
      Cell there = other.cells[column];
      if (there != null && (here == null || BY_WRITES.compare(there, here) > 0)) {
        cells[column] = there;
        seqs[column] = other.seqs[column];
        timestamps[column] = other.timestamps[column];
      }
    }
  }

  private static final Comparator<Cell> BY_WRITES =
      Comparator.comparingLong(Cell::columnVersion).thenComparing(Cell::stamp);

  /// How many times each column was written in this life of the row; nothing for a dead one.
  long[] writes() {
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

  /// Whether anything says who wrote it.
  boolean hasProof() {
    return record != null || isAlive() && !Arrays.stream(cells).allMatch(cell -> cell == null);
  }

  RowClock toRowClock() {
    return new RowClock(
        causalLength, record, Arrays.asList(isAlive() ? cells : new @Nullable Cell[cells.length]));
  }

  /// Has the logs of the versions list the row wherever cr-sqlite counts something of it, so that
  /// positions mean the same on every node that was taken over.
  void list(PackedKey key, MetadataImporter.Rows target) {
    if (record != null) {
      target.addLogEntry(key, record, new Seq(recordSeq), recordTimestamp);
    }
    for (int column = 0; isAlive() && column < cells.length; column++) {
      Cell cell = cells[column];
      if (cell != null) {
        target.addLogEntry(key, cell.stamp(), new Seq(seqs[column]), timestamps[column]);
      }
    }
  }
}
