package dev.verdigris.node.peers;

import dev.verdigris.net.BiStream;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.node.storage.SnapshotStagingArea;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Replication;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.PeerSnapshot;
import dev.verdigris.sync.SnapshotPolicy;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// Sends database snapshots to peers that are missing nearly all data. Sends one at a time, and
/// throttles the transfer while clients are writing. Thread-safe.
public final class SnapshotSender implements AutoCloseable {
  /// Small enough to fit in a message even if compression enlarges it.
  private static final int PART_BYTES = WireFormat.SNAPSHOT_PART_BYTES_MAX / 2;

  private static final System.Logger LOG = System.getLogger(SnapshotSender.class.getName());

  private final Path database;
  private final Replication store;
  private final Semaphore transferPermit = new Semaphore(1);

  public SnapshotSender(Path database, Replication store) {
    this.database = database;
    this.store = store;
  }

  /// Returns the approximate size in bytes of a snapshot taken now, or 0 if none can be offered.
  ///
  /// @param isAllowed see [ContentGuard#allowsSnapshots]
  long offer(boolean isAllowed) {
    try {
      return SnapshotPolicy.DEFAULT.offer(new LocalSource(isAllowed));
    } catch (StoreException | SqliteException _) { // the store is closing or overloaded
      return 0;
    }
  }

  private final class LocalSource implements SnapshotPolicy.Source {
    private final boolean isAllowed;

    LocalSource(boolean isAllowed) {
      this.isAllowed = isAllowed;
    }

    @Override
    public long fileBytes() {
      return database.toFile().length()
          + database.resolveSibling(database.getFileName() + "-wal").toFile().length();
    }

    @Override
    public boolean canSend() {
      return isAllowed && transferPermit.availablePermits() > 0 && FrameCompressor.isAvailable();
    }

    @Override
    public long usedBytes() {
      return store.usedBytes();
    }

    @Override
    public boolean hasSpaceFor(long bytes) {
      return new SnapshotFacts(database).hasSpaceFor(bytes);
    }
  }

  /// Sends a snapshot, or a message that none is available. Runs on a virtual thread.
  ///
  /// @throws IOException if the stream is closed
  void sendSnapshot(BiStream stream) throws IOException, InterruptedException {
    long sent = 0;
    if (transferPermit.tryAcquire()) {
      try (SnapshotStagingArea stagingArea =
          SnapshotStagingArea.createFor(database, SnapshotStagingArea.Direction.TO_PEER)) {
        sent = sendSnapshot(stagingArea.file(), stream);
        LOG.log(Level.INFO, "sent a database snapshot to a peer bytes={0}", Long.toString(sent));
      } catch (BackupRejectedException | SqliteException | IllegalStateException problem) {
        LOG.log(
            Level.WARNING,
            "cannot create a snapshot; the peer will sync incrementally instead reason={0}",
            FailureReason.of(problem));
      } finally {
        transferPermit.release();
      }
    }
    write(stream, new SyncMessage.SnapshotDone(sent));
  }

  private long sendSnapshot(Path snapshot, BiStream stream)
      throws IOException, InterruptedException {
    SnapshotWork.run(
        stop -> {
          var pacer = new Pacer();
          PeerSnapshot.create(
              database,
              snapshot,
              () -> {
                pacer.pauseIfNeeded();
                return stop.getAsBoolean();
              });
          return true;
        },
        () -> write(stream, new SyncMessage.SnapshotPart(new byte[0])));
    return sendFile(snapshot, stream);
  }

  /// @return the number of uncompressed bytes sent
  private long sendFile(Path snapshot, BiStream stream) throws IOException, InterruptedException {
    long sent = 0;
    try (InputStream file = Files.newInputStream(snapshot);
        FrameCompressor compressor = new FrameCompressor()) {
      var pacer = new Pacer();
      var part = new byte[PART_BYTES];
      int length = file.readNBytes(part, 0, PART_BYTES);
      while (length > 0) {
        var message = new SyncMessage.SnapshotPart(compressor.compressPart(part, length));
        pacer.pauseIfNeeded();
        write(stream, message);
        pacer.startWork();
        sent += length;
        length = file.readNBytes(part, 0, PART_BYTES);
      }
    }
    return sent;
  }

  private static void write(BiStream stream, SyncMessage message)
      throws IOException, InterruptedException {
    stream.write(SyncCodec.encode(message), SyncSessions.WRITE_TIMEOUT);
  }

  /// Inserts pauses that leave most of the CPU to clients while they are writing.
  private final class Pacer {
    private final SyncThrottle throttle =
        new SyncThrottle(Runtime.getRuntime().availableProcessors());
    private long workingSince = System.nanoTime();

    /// Pauses in proportion to the work done since the last call.
    void pauseIfNeeded() {
      long now = System.nanoTime();
      long pause = throttle.pauseAfter(now - workingSince, store.clientWrites(), now);
      if (pause > 0) {
        try {
          Thread.sleep(Duration.ofNanos(pause));
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt(); // the next blocking call will throw
        }
      }
      startWork();
    }

    /// Restarts the measurement after a wait that does not count as work.
    void startWork() {
      workingSince = System.nanoTime();
    }
  }

  /// Waits for a transfer in progress, which ends with its stream, and rejects further ones.
  @Override
  public void close() {
    transferPermit.acquireUninterruptibly();
  }
}
