package dev.verdigris.store.maintenance;

import dev.verdigris.store.Store;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads that part of the write-ahead log's file which the writer is about to write over.
///
/// Frames do not end where the system's pages do. So to write one over what stood there in the
/// last round, the system needs the page, and if it has dropped that from its cache meanwhile, the
/// commit waits for the disk: for each page, as nothing is read ahead for who writes.
///
/// The maintenance thread's, but for [#isDue]. SQLite has no locks on this file that closing it
/// could end.
final class WalPrefetcher {
  /// How far ahead is read, once half of it is used up.
  static final int AHEAD_BYTES = 4 << 20;

  private static final int PIECE_BYTES = 64 << 10;
  private static final System.Logger LOG = System.getLogger(Store.class.getName());

  private final Path file;
  private final ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
  private volatile long readUntil;

  WalPrefetcher(Path database) {
    this.file = Path.of(database + "-wal");
  }

  /// @param position where the writer is
  boolean isDue(long position) {
    long ahead = readUntil - position;
    return ahead < AHEAD_BYTES / 2 || ahead > AHEAD_BYTES; // the latter if it was begun anew
  }

  /// Reads what [is due][#isDue].
  ///
  /// @return how many bytes
  long keepAheadOf(long position) {
    if (!isDue(position)) {
      return 0;
    }
    long until = position + AHEAD_BYTES;
    long from = readUntil > until ? position : Math.max(position, readUntil);
    readUntil = until;
    long at = from;
    try (FileChannel log = FileChannel.open(file)) {
      while (at < until && log.read(piece.clear(), at) > 0) {
        at += piece.position();
      }
    } catch (IOException failure) { // the writer meets it where it matters
      LOG.log(Level.DEBUG, "the write-ahead log is not read ahead reason={0}", failure);
    }
    return at - from;
  }
}
