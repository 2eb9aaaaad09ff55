package dev.verdigris.store;

import java.io.File;

/// The free space on a database's disk.
///
/// @param freeBytes the space available to this process
/// @param totalBytes the size of the disk, or 0 if the file system does not report it
public record DiskSpace(long freeBytes, long totalBytes) {
  /// With less free space, a checkpoint or a merge may fail.
  private static final long FREE_BYTES_MIN = 256L << 20;

  /// This much free space is sufficient on a disk of any size.
  private static final long FREE_BYTES_AMPLE = 10L << 30;

  /// 1/20, or 5 %, of the disk should be free.
  private static final int FREE_SHARE_DIVISOR = 20;

  /// @param file an existing file or directory
  public static DiskSpace of(File file) {
    return new DiskSpace(file.getUsableSpace(), file.getTotalSpace());
  }

  /// Returns whether an operator should free space. Writes fail once the disk is full.
  public boolean isNearlyFull() {
    return totalBytes > 0 && freeBytes < warningThresholdBytes();
  }

  /// Returns whether anything larger than a small commit may already fail.
  public boolean isCriticallyLow() {
    return totalBytes > 0 && freeBytes < FREE_BYTES_MIN;
  }

  /// Returns the free space below which the disk counts as nearly full.
  public long warningThresholdBytes() {
    return Math.clamp(totalBytes / FREE_SHARE_DIVISOR, FREE_BYTES_MIN, FREE_BYTES_AMPLE);
  }
}
