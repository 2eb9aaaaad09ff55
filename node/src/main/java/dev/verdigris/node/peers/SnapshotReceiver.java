package dev.verdigris.node.peers;

import dev.verdigris.model.MalformedMessage;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.storage.BackupRefused;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.node.storage.RetiredDatabases;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.storage.SnapshotStagingArea;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.schema.SchemaRefused;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.PeerSnapshot;
import dev.verdigris.store.Replica;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Takes a snapshot of a peer's database for a node that lacks nearly all of it. Once it is here
/// and fit for this node, the node begins anew [with it][#putInPlace]. Until then it serves what
/// it has.
public final class SnapshotReceiver implements AutoCloseable {
  /// Who holds more than one in so many bytes of a snapshot does not begin anew: what it holds
  /// would have to be brought over while it stands still.
  private static final int HELD_PART_MAX = 4;

  /// How much larger a snapshot may get than was said: the peer has gone on writing.
  private static final long GROWTH_BYTES_MAX = 64L << 20;

  private static final System.Logger LOG = System.getLogger(SnapshotReceiver.class.getName());

  private final StorageSettings settings;
  private final SchemaReconciler schema;
  private final HybridClock clock;
  private final Runnable beginAnew;
  private final Semaphore turn;
  private volatile boolean isInVain;
  private volatile @Nullable SnapshotStagingArea ready;

  /// @param takes whether any is taken
  /// @param beginAnew called once a snapshot is ready
  public SnapshotReceiver(
      StorageSettings settings,
      SchemaReconciler schema,
      HybridClock clock,
      boolean takes,
      Runnable beginAnew) {
    this.settings = settings;
    this.schema = schema;
    this.clock = clock;
    this.beginAnew = beginAnew;
    this.turn = new Semaphore(1);
    this.isInVain = !takes;
  }

  /// Whether a snapshot that a peer offers is to be asked for. On a virtual thread.
  boolean wants(long bytes) throws InterruptedException {
    if (isInVain
        || ready != null
        || !FrameCompressor.isAvailable()
        || settings.database().toFile().length() > bytes / HELD_PART_MAX) {
      return false;
    }
    try {
      Optional<String> obstacle = SnapshotWork.run(_ -> obstacle(bytes), () -> {});
      obstacle.ifPresent(
          reason ->
              LOG.log(
                  Level.INFO, "this node gets changes one by one and no snapshot, as {0}", reason));
      return obstacle.isEmpty();
    } catch (IOException | SqliteException | IllegalStateException _) {
      return false; // whoever writes will say what is wrong with the database
    }
  }

  private Optional<String> obstacle(long bytes) {
    Path database = settings.database();
    if (!SnapshotSender.isRoomFor(2 * bytes, database)) {
      return Optional.of("there is little room on its disk");
    }
    if (new RetiredDatabases(database).arePending()) {
      return Optional.of("it still has to write again what it wrote while it was away");
    }
    return PeerSnapshot.hasLocal(database)
        ? Optional.of("it has tables, views or triggers that are on this node only")
        : Optional.empty();
  }

  /// A snapshot that was asked for, as it comes. For one thread.
  final class Arrival implements AutoCloseable {
    private final long bytesMax;
    private long bytes;
    private @Nullable SnapshotStagingArea passage;
    private @Nullable OutputStream file;

    Arrival(long offered) {
      bytesMax = offered + GROWTH_BYTES_MAX;
    }

    /// @param packed as it came; may be empty
    void add(byte[] packed) throws IOException, MalformedMessage {
      byte[] part =
          packed.length == 0
              ? packed
              : FrameCompressor.unpackPart(packed, WireFormat.SNAPSHOT_PART_BYTES_MAX);
      bytes += part.length;
      if (bytes > bytesMax) {
        throw new IOException("a snapshot that is much larger than was said");
      }
      if (passage == null) {
        if (!turn.tryAcquire()) {
          throw new IOException("the node ends");
        }
        try {
          passage =
              SnapshotStagingArea.beside(
                  settings.database(), SnapshotStagingArea.Direction.FROM_PEER);
        } catch (BackupRefused another) {
          throw new IOException(another.getMessage(), another);
        } finally {
          if (passage == null) {
            turn.release();
          }
        }
        file = Files.newOutputStream(passage.file());
      }
      if (file != null) {
        file.write(part);
      }
    }

    /// All has come that will.
    ///
    /// @param all how many bytes the peer has sent; 0 if it gives none after all
    /// @return whether the node begins anew
    boolean end(long all) throws IOException, InterruptedException {
      SnapshotStagingArea taken = passage;
      if (all == 0 || all != bytes || taken == null || file == null) {
        return false;
      }
      file.close();
      Optional<String> refusal = SnapshotWork.run(stop -> prepare(taken.file(), stop), () -> {});
      if (refusal.isPresent()) {
        isInVain = true;
        LOG.log(
            Level.WARNING,
            "the snapshot does not fit this node, which gets changes one"
                + " by one instead reason={0}",
            refusal.get());
        return false;
      }
      ready = taken;
      passage = null;
      turn.release();
      LOG.log(
          Level.INFO,
          "the node begins anew with the snapshot of a peer bytes={0}",
          Long.toString(bytes));
      beginAnew.run();
      return true;
    }

    /// Removes what has come in vain.
    @Override
    public void close() throws IOException {
      SnapshotStagingArea vain = passage;
      if (vain != null) {
        passage = null;
        try (vain;
            OutputStream _ = file) {
          bytes = 0;
        } finally {
          turn.release();
        }
      }
    }
  }

  /// @return why the snapshot is of no use here; empty if it is ready
  private Optional<String> prepare(Path snapshot, BooleanSupplier stop) {
    try (Replica replica = PeerSnapshot.receive(snapshot, Stores.newActor(), clock, stop)) {
      schema.fit(replica);
      return Optional.empty();
    } catch (SqliteException | IllegalStateException | SchemaRefused problem) {
      return Optional.of(String.valueOf(problem.getMessage()));
    }
  }

  /// Makes the snapshot that is ready, if there is one, the node's database, with all that the
  /// node has got or written meanwhile. The node must be closed.
  ///
  /// @return whether that is done, or there was nothing to do
  public boolean putInPlace() {
    SnapshotStagingArea taken = ready;
    if (taken == null) {
      return true;
    }
    ready = null;
    Path database = settings.database();
    try (taken;
        DatabaseLock lock = DatabaseLock.takeToReplace(database)) {
      if (PeerSnapshot.hasLocal(database)) {
        throw new IOException(
            "somebody has made a table, view or trigger meanwhile that is" + " on this node only");
      }
      try (Replica replica = Replica.open(ReplicaConfig.file(taken.file(), null), clock)) {
        PeerSnapshot.takeOver(replica, database);
      }
      taken.replaceDatabase();
      lock.databaseReplaced(settings.liveQueryDirectory());
      return true;
    } catch (IOException | SqliteException | IllegalStateException | BackupRefused problem) {
      LOG.log(
          Level.WARNING,
          "the node goes on without the snapshot reason={0}",
          String.valueOf(problem.getMessage()));
      return false;
    }
  }

  /// Gives up a snapshot that was not put in place.
  public void discard() {
    try (SnapshotStagingArea _ = ready) {
      ready = null;
    } catch (IOException problem) {
      LOG.log(
          Level.WARNING,
          "left over beside the database: a snapshot of a peer reason={0}",
          String.valueOf(problem.getMessage()));
    }
  }

  /// Waits for the one that is under way, which ends with its stream, and takes no more.
  @Override
  public void close() {
    isInVain = true;
    turn.acquireUninterruptibly();
  }
}
