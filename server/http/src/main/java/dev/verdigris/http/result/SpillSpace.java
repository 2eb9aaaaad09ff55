package dev.verdigris.http.result;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/// The directory in which results are buffered for slow clients, and its space accounting.
///
/// Thread-safe.
public final class SpillSpace {
  private final Path directory;
  private final long resultBytesMax;
  private final long totalBytesMax;
  private final AtomicLong reserved = new AtomicLong();

  public SpillSpace(Path directory, long resultBytesMax, long totalBytesMax) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.resultBytesMax = resultBytesMax;
    this.totalBytesMax = totalBytesMax;
  }

  Path directory() {
    return directory;
  }

  /// Reserves space for a result that has already spilled `alreadySpilled` bytes.
  ///
  /// @return false if a limit would be exceeded
  boolean tryReserve(long bytes, long alreadySpilled) {
    if (alreadySpilled + bytes > resultBytesMax) {
      return false;
    }
    if (reserved.addAndGet(bytes) > totalBytesMax) {
      reserved.addAndGet(-bytes);
      return false;
    }
    return true;
  }

  void release(long bytes) {
    reserved.addAndGet(-bytes);
  }
}
