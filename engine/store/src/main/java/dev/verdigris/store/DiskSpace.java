package dev.verdigris.store;

import java.io.File;

/// How much room is left on a database's disk.
///
/// @param freeBytes that this process may still use
/// @param allBytes of the disk; 0 if its file system does not say
public record DiskSpace(long freeBytes, long allBytes) {
  /// With less than this a checkpoint or a merge may find no room.
  private static final long FREE_BYTES_MIN = 256L << 20;

  /// Who has as much left on a large disk has time, whatever part of it that is.
  private static final long FREE_BYTES_AMPLE = 10L << 30;

  /// Of the disk, the part that is to be free, one in so many.
  private static final int FREE_PART_MIN = 20;

  /// @param file or a folder, which must be there
  public static DiskSpace of(File file) {
    return new DiskSpace(file.getUsableSpace(), file.getTotalSpace());
  }

  /// Whether it is time to do something: writes fail when the disk is full.
  public boolean isNearlyFull() {
    return allBytes > 0 && freeBytes < enoughBytes();
  }

  /// Whether larger work than small commits may already find no room.
  public boolean isAlmostGone() {
    return allBytes > 0 && freeBytes < FREE_BYTES_MIN;
  }

  /// With so much free the disk is not nearly full.
  public long enoughBytes() {
    return Math.clamp(allBytes / FREE_PART_MIN, FREE_BYTES_MIN, FREE_BYTES_AMPLE);
  }
}
