package dev.verdigris.crr.merge;

import dev.verdigris.crdt.RowMerge;

/// Finds the stamp that most cells of a row share.
final class CommonStamps {
  /// The maximum number of stamps (site and version) tried when looking for a row's most common
  /// one.
  private static final int SHARED_CANDIDATES_MAX = 8;

  private CommonStamps() {}

  /// Returns a column that has the most common stamp, which the encoding then stores only once.
  static int mostCommonStampColumn(RowMerge row, int first) {
    int best = first;
    int most = 0;
    int candidates = 0;
    for (int column = first;
        column < row.columns() && candidates < SHARED_CANDIDATES_MAX;
        column++) {
      if (row.columnVersion(column) != 0 && (most == 0 || !isSharedStamp(row, column, best))) {
        candidates++;
        int count = 0;
        for (int other = first; other < row.columns(); other++) {
          count += row.columnVersion(other) != 0 && isSharedStamp(row, other, column) ? 1 : 0;
        }
        if (count > most) {
          most = count;
          best = column;
        }
      }
    }
    return best;
  }

  private static boolean isSharedStamp(RowMerge row, int column, int other) {
    return row.actor(column) == row.actor(other) && row.version(column) == row.version(other);
  }
}
