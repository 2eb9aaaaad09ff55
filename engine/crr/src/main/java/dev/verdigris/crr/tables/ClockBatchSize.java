package dev.verdigris.crr.tables;

/// The number of new rows whose clocks one statement writes. Binding many keys to one statement is
/// cheaper than a statement per row, and cheaper than SQLite's callbacks into a [KeyTable]. There
/// are only two sizes, so that few statements are cached.
public final class ClockBatchSize {
  /// The smallest batch that is worth the fixed cost of a multi-row statement.
  public static final int FEW = 16;

  /// The largest batch. It stays within SQLite's parameter limit for keys of any width.
  public static final int MANY = 96;

  private ClockBatchSize() {}

  /// Returns the size of the next batch for this many remaining rows, or 0 to write them one by
  /// one.
  public static int of(int rows) {
    return rows >= MANY ? MANY : rows >= FEW ? FEW : 0;
  }
}
