package dev.verdigris.crr.tables;

/// For how many new rows one statement writes the clocks. Their keys are bound, which costs less
/// than a statement for each, and less than SQLite's calls of a [KeyTable]. There are two sizes, so
/// that few statements are kept.
public final class ClockBatchSize {
  /// From so many on, one statement for all is worth its beginning.
  public static final int FEW = 16;

  /// With keys of any width these are fewer parameters than SQLite allows.
  public static final int MANY = 96;

  private ClockBatchSize() {}

  /// How many of so many rows the next statement takes; 0 if each is to have its own.
  public static int of(int rows) {
    return rows >= MANY ? MANY : rows >= FEW ? FEW : 0;
  }
}
