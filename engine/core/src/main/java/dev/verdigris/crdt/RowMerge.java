package dev.verdigris.crdt;

import dev.verdigris.model.SqlValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Resolves conflicts for one row. Every replica keeps the same writes, regardless of the order in
/// which they arrive.
///
/// 1. The greatest causal length wins and discards everything written at a lower one. An even
///    causal length means that the row is deleted.
/// 2. At the same causal length, each column is merged independently. The greatest column version
///    wins; ties go to the greatest value and then to the greatest stamp.
/// 3. Of the sentinels (records of the row's insertion or deletion) for a causal length, the one
///    with the greatest stamp wins.
///
/// A stamp is the writing actor and its version. Stamps are ordered by actor and then by version,
/// which is an arbitrary tie-breaker and not a time order. Callers pass actors as replica-local
/// numbers.
///
/// Each sentinel and cell thus only increases in a total order, which makes merging commutative,
/// associative and idempotent. The same is true of the clocks: replicas that have merged the same
/// writes have identical metadata. A replica may omit a write when it sends a version only if it
/// sends a greater write instead. Because the order is total, two replicas never each omit a write
/// that the other relies on.
///
/// There are three differences from cr-sqlite. A tie between two sentinels of one insertion goes to
/// the greatest stamp rather than to the first to arrive, and a cell does not create a sentinel for
/// its row; neither affects the row's contents. Also, after a row is reinserted, a column that has
/// not been written yet shows its default rather than its value before the deletion.
///
/// An instance is reused for many rows: call [#begin] or [#beginExisting], merge one transaction's
/// changes in order, and then read the result. It is not thread-safe. It allocates nothing per row,
/// because a bulk merge processes millions of rows.
public final class RowMerge {
  /// The column index that denotes the row's sentinel.
  public static final int ROW = -1;

  /// Supplies data that is needed only to break ties.
  public interface TieBreak {
    /// Returns the replica's current value of a column. Called only for rows that exist.
    SqlValue valueOf(int column);

    /// Compares the actor IDs that two replica-local numbers represent.
    int compareActors(long one, long other);
  }

  /// The operation to perform on the row in its table.
  public enum Write {
    /// Leave the row unchanged.
    KEEP,
    /// Insert the row, which does not exist. Columns that are not [written][#written] get their
    /// defaults.
    INSERT,
    /// Update the written columns of the existing row.
    UPDATE,
    /// Delete the existing row, which has an older causal length, and insert a new one, so that no
    /// old values remain in columns that have not been written yet.
    REPLACE,
    DELETE
  }

  private final TieBreak tieBreak;
  private int columns;
  private long causalLengthBefore;
  private long causalLength;
  private boolean hasSentinel;
  private long sentinelActor;
  private long sentinelVersion;

  /// Indexed by column; 0 if the column was not written at the current causal length.
  private long[] columnVersions = new long[16];

  private long[] actors = new long[16];
  private long[] versions = new long[16];
  private @Nullable SqlValue[] written = new SqlValue[16];
  private boolean clockChanged;
  private boolean rowChanged;

  public RowMerge(TieBreak tieBreak) {
    this.tieBreak = tieBreak;
  }

  /// Starts merging a row for which the replica has no metadata.
  public void begin(int columnCount) {
    columns = columnCount;
    if (columns > written.length) {
      columnVersions = new long[columns];
      actors = new long[columns];
      versions = new long[columns];
      written = new SqlValue[columns];
    } else {
      Arrays.fill(columnVersions, 0, columns, 0);
      Arrays.fill(written, 0, columns, null);
    }
    causalLengthBefore = 0;
    causalLength = 0;
    hasSentinel = false;
    clockChanged = false;
    rowChanged = false;
  }

  /// Releases the written values, which may be large. The result can no longer be read.
  public void end() {
    Arrays.fill(written, 0, columns, null);
  }

  /// Starts merging a row for which the replica has metadata. Load its sentinel and cells next.
  ///
  /// @param causalLength at least 1: odd if the row exists, even if it is deleted
  public void beginExisting(int columnCount, long causalLength) {
    begin(columnCount);
    this.causalLengthBefore = causalLength;
    this.causalLength = causalLength;
  }

  /// Loads the row's stored sentinel. A row has none if it is at its initial causal length, where
  /// its cells prove that it exists, or if only cells of a later causal length have arrived.
  public void loadSentinel(long actor, long version) {
    hasSentinel = true;
    sentinelActor = actor;
    sentinelVersion = version;
  }

  /// Loads a stored cell of the row, which must exist.
  ///
  /// @param columnVersion how many times the column was written at this causal length; at least 1
  public void loadCell(int column, long columnVersion, long actor, long version) {
    columnVersions[column] = columnVersion;
    actors[column] = actor;
    versions[column] = version;
  }

  /// Merges one change.
  ///
  /// @param column the column index, or [#ROW]
  /// @param columnVersion at least 1. Only a faulty writer sends 0; such a value is written if the
  ///     column has no clock, and leaves it without one
  /// @param length the row's causal length on the writer
  public void merge(
      long actor, long version, int column, SqlValue value, long columnVersion, long length) {
    if (length < causalLength || length < 1) {
      return;
    }
    if (length > causalLength) {
      advanceCausalLength(length);
    }
    // A deleted row has no cells, so a change to any column can only represent the deletion.
    if (column == ROW || !isAlive()) {
      mergeSentinel(actor, version);
    } else {
      mergeCell(actor, version, column, value, columnVersion);
    }
  }

  private void mergeCell(long actor, long version, int column, SqlValue value, long columnVersion) {
    if (columnVersions[column] == 0 || winsConflict(actor, version, column, value, columnVersion)) {
      loadCell(column, columnVersion, actor, version);
      written[column] = value;
      clockChanged = true;
      rowChanged = true;
    }
  }

  private void advanceCausalLength(long length) {
    causalLength = length;
    hasSentinel = false;
    Arrays.fill(columnVersions, 0, columns, 0);
    Arrays.fill(written, 0, columns, null);
    clockChanged = true;
    rowChanged = true;
  }

  private void mergeSentinel(long actor, long version) {
    if (!hasSentinel || compareStamps(actor, version, sentinelActor, sentinelVersion) > 0) {
      loadSentinel(actor, version);
      clockChanged = true;
    }
  }

  /// Returns whether a write replaces the column's current value. If a winning write has the same
  /// value, this method updates only the clock and returns false.
  private boolean winsConflict(
      long actor, long version, int column, SqlValue value, long columnVersion) {
    if (columnVersion != columnVersions[column]) {
      return columnVersion > columnVersions[column];
    }
    int byStamp = compareStamps(actor, version, actors[column], versions[column]);
    if (byStamp == 0) {
      return false; // The same write was delivered again.
    }
    SqlValue before = written[column];
    SqlValue current = before != null ? before : tieBreak.valueOf(column);
    int byValue = SqlValue.MERGE_ORDER.compare(value, current);
    if (byValue != 0) {
      return byValue > 0;
    }
    if (byStamp > 0 && value.equals(current)) {
      loadCell(column, columnVersion, actor, version);
      clockChanged = true;
      return false;
    }
    return byStamp > 0;
  }

  private int compareStamps(long actor, long version, long otherActor, long otherVersion) {
    return actor == otherActor
        ? Long.compare(version, otherVersion)
        : tieBreak.compareActors(actor, otherActor);
  }

  // The result of the merge.

  /// Returns whether the row or its metadata changed. If not, there is nothing to write.
  public boolean isChanged() {
    return clockChanged;
  }

  public Write write() {
    boolean wasAlive = isAlive(causalLengthBefore);
    if (!rowChanged || !isAlive() && !wasAlive) {
      return Write.KEEP;
    }
    if (!isAlive()) {
      return Write.DELETE;
    }
    if (!wasAlive) {
      return Write.INSERT;
    }
    return causalLength == causalLengthBefore ? Write.UPDATE : Write.REPLACE;
  }

  /// Returns the value to write to a column, or null if the column is unchanged.
  public @Nullable SqlValue written(int column) {
    return written[column];
  }

  public int columns() {
    return columns;
  }

  public long causalLength() {
    return causalLength;
  }

  public boolean isAlive() {
    return isAlive(causalLength);
  }

  private static boolean isAlive(long length) {
    return length % 2 == 1;
  }

  public boolean hasSentinel() {
    return hasSentinel;
  }

  /// Valid only if the row [has a sentinel][#hasSentinel].
  public long sentinelActor() {
    return sentinelActor;
  }

  public long sentinelVersion() {
    return sentinelVersion;
  }

  /// Returns how many times the column was written at the current causal length.
  public long columnVersion(int column) {
    return columnVersions[column];
  }

  /// Returns the actor that wrote the column. Valid only if the column was written.
  public long actor(int column) {
    return actors[column];
  }

  public long version(int column) {
    return versions[column];
  }
}
