package dev.verdigris.node.peers;

import dev.verdigris.net.BiStream;
import dev.verdigris.node.storage.BackupRefused;
import dev.verdigris.node.storage.SnapshotStagingArea;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.PeerSnapshot;
import dev.verdigris.store.Replication;
import dev.verdigris.store.StoreException;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// Gives snapshots of the database to peers that lack nearly all of it, one after the other, and
/// no faster than clients can bear. Any thread.
public final class SnapshotSender implements AutoCloseable {
  /// What is smaller is there as soon change by change, and the peer need not begin anew.
  public static final long BYTES_MIN = 32L << 20;

  /// Also packed, however badly, within what a message may have.
  private static final int PART_BYTES = WireFormat.SNAPSHOT_PART_BYTES_MAX / 2;

  private static final System.Logger LOG = System.getLogger(SnapshotSender.class.getName());

  private final Path database;
  private final Replication store;
  private final Semaphore turn = new Semaphore(1);

  public SnapshotSender(Path database, Replication store) {
    this.database = database;
    this.store = store;
  }

  /// About how many bytes a snapshot has that would be given now; 0 if none would be.
  long offer() {
    long files =
        database.toFile().length()
            + database.resolveSibling(database.getFileName() + "-wal").toFile().length();
    if (files < BYTES_MIN || turn.availablePermits() == 0 || !FrameCompressor.isAvailable()) {
      return 0;
    }
    try {
      long bytes = store.usedBytes();
      return bytes >= BYTES_MIN && isRoomFor(bytes, database) ? bytes : 0;
    } catch (StoreException | SqliteException _) { // it closes, or is busy enough
      return 0;
    }
  }

  static boolean isRoomFor(long bytes, Path database) {
    DiskSpace room = DiskSpace.of(database.toFile());
    return !new DiskSpace(room.freeBytes() - bytes, room.allBytes()).isNearlyFull();
  }

  /// Gives one, or says that there is none. On a virtual thread.
  ///
  /// @throws IOException if the stream is gone
  void give(BiStream to) throws IOException, InterruptedException {
    long sent = 0;
    if (turn.tryAcquire()) {
      try (SnapshotStagingArea passage =
          SnapshotStagingArea.beside(database, SnapshotStagingArea.Direction.TO_PEER)) {
        sent = give(passage.file(), to);
        LOG.log(
            Level.INFO, "gave a peer a snapshot of the database bytes={0}", Long.toString(sent));
      } catch (BackupRefused | SqliteException | IllegalStateException problem) {
        LOG.log(
            Level.WARNING,
            "no snapshot for a peer, which asks for changes instead" + " reason={0}",
            String.valueOf(problem.getMessage()));
      } finally {
        turn.release();
      }
    }
    say(to, new SyncMessage.SnapshotDone(sent));
  }

  private long give(Path snapshot, BiStream to) throws IOException, InterruptedException {
    SnapshotWork.run(
        stop -> {
          var pauses = new Pauses();
          PeerSnapshot.make(
              database,
              snapshot,
              () -> {
                pauses.take();
                return stop.getAsBoolean();
              });
          return true;
        },
        () -> say(to, new SyncMessage.SnapshotPart(new byte[0])));
    return send(snapshot, to);
  }

  /// @return the bytes that were sent
  private long send(Path snapshot, BiStream to) throws IOException, InterruptedException {
    long sent = 0;
    try (InputStream file = Files.newInputStream(snapshot);
        FrameCompressor packer = new FrameCompressor()) {
      var pauses = new Pauses();
      var part = new byte[PART_BYTES];
      int length = file.readNBytes(part, 0, PART_BYTES);
      while (length > 0) {
        var message = new SyncMessage.SnapshotPart(packer.packPart(part, length));
        pauses.take();
        say(to, message);
        pauses.begin();
        sent += length;
        length = file.readNBytes(part, 0, PART_BYTES);
      }
    }
    return sent;
  }

  private static void say(BiStream to, SyncMessage message)
      throws IOException, InterruptedException {
    to.write(SyncCodec.encode(message), SyncSessions.WRITE_TIMEOUT);
  }

  /// While clients write here, most of the processors are theirs.
  private final class Pauses {
    private final SyncThrottle pace = new SyncThrottle(Runtime.getRuntime().availableProcessors());
    private long workingSince = System.nanoTime();

    /// After some work.
    void take() {
      long now = System.nanoTime();
      long pause = pace.pauseAfter(now - workingSince, store.clientWrites(), now);
      if (pause > 0) {
        try {
          Thread.sleep(Duration.ofNanos(pause));
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt(); // whatever waits next ends
        }
      }
      begin();
    }

    /// After something that was no work.
    void begin() {
      workingSince = System.nanoTime();
    }
  }

  /// Waits for the one that is under way, which ends with its stream, and gives no more.
  @Override
  public void close() {
    turn.acquireUninterruptibly();
  }
}
