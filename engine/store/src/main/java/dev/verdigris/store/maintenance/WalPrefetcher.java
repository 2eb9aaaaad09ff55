package dev.verdigris.store.maintenance;

import static dev.verdigris.store.StoreLog.LOG;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads the part of the write-ahead log file that the writer is about to overwrite.
///
/// WAL frames are not aligned with the pages of the operating system, which must therefore load a
/// page before overwriting part of it. If the page has been evicted from the cache, the commit
/// waits for the disk. That happens for every page, because there is no read-ahead for writes.
///
/// Confined to the maintenance thread, except for [#isDue]. SQLite holds no locks on this file, so
/// closing it cannot release any.
final class WalPrefetcher {
  /// How far to read ahead. The window is refilled when half of it has been used.
  static final int AHEAD_BYTES = 4 << 20;

  private static final int BUFFER_BYTES = 64 << 10;

  private final Path file;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private volatile long readUntil;

  WalPrefetcher(Path database) {
    this.file = Path.of(database + "-wal");
  }

  /// @param position the writer's offset in the file
  boolean isDue(long position) {
    long ahead = readUntil - position;
    // The latter means that the log was restarted.
    return ahead < AHEAD_BYTES / 2 || ahead > AHEAD_BYTES;
  }

  /// Reads ahead if that [is due][#isDue].
  ///
  /// @return the number of bytes read
  long prefetch(long position) {
    if (!isDue(position)) {
      return 0;
    }
    long until = position + AHEAD_BYTES;
    long from = readUntil > until ? position : Math.max(position, readUntil);
    readUntil = until;
    long offset = from;
    try (FileChannel log = FileChannel.open(file)) {
      while (offset < until && log.read(buffer.clear(), offset) > 0) {
        offset += buffer.position();
      }
    } catch (IOException failure) { // The writer reports the error if it matters.
      LOG.log(Level.DEBUG, "write-ahead log prefetch failed reason={0}", failure);
    }
    return offset - from;
  }
}
