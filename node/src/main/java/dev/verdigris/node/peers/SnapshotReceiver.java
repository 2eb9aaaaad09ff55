package dev.verdigris.node.peers;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.storage.SnapshotStagingArea;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.PeerSnapshot;
import dev.verdigris.store.database.Replica;
import dev.verdigris.sync.SnapshotPolicy;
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

/// Downloads a snapshot of a peer's database for a node that is missing nearly all data. Once the
/// snapshot is complete and compatible with this node, the node restarts as a new actor and
/// [installs it][#install]. Until then, the node serves the data that it has.
public final class SnapshotReceiver implements AutoCloseable {
  private static final SnapshotPolicy POLICY = SnapshotPolicy.DEFAULT;
  private static final System.Logger LOG = System.getLogger(SnapshotReceiver.class.getName());

  private final StorageSettings settings;
  private final SchemaReconciler schema;
  private final HybridClock clock;
  private final Runnable requestRestart;
  private final Semaphore transferPermit;
  private volatile boolean disabled;
  private volatile @Nullable SnapshotStagingArea ready;

  /// @param enabled whether snapshots are requested at all
  /// @param requestRestart called once a snapshot is ready to be installed
  public SnapshotReceiver(
      StorageSettings settings,
      SchemaReconciler schema,
      HybridClock clock,
      boolean enabled,
      Runnable requestRestart) {
    this.settings = settings;
    this.schema = schema;
    this.clock = clock;
    this.requestRestart = requestRestart;
    this.transferPermit = new Semaphore(1);
    this.disabled = !enabled;
  }

  /// Returns whether to request a snapshot that a peer offers. Runs on a virtual thread.
  boolean shouldRequest(long bytes) throws InterruptedException {
    if (disabled
        || ready != null
        || !FrameCompressor.isAvailable()
        || !POLICY.isWorthRequesting(bytes, settings.database().toFile().length())) {
      return false;
    }
    try {
      var facts = new SnapshotFacts(settings.database());
      Optional<String> declineReason =
          SnapshotWork.run(_ -> POLICY.reasonToDecline(bytes, facts), () -> {});
      declineReason.ifPresent(reason ->
          LOG.log(
              Level.INFO, "declined a snapshot; syncing incrementally instead reason={0}", reason));
      return declineReason.isEmpty();
    } catch (IOException | SqliteException | IllegalStateException _) {
      return false; // the next write will report the database error
    }
  }

  /// A snapshot that is being downloaded. Not thread-safe.
  final class Download implements AutoCloseable {
    private final long bytesMax;
    private long bytes;
    private @Nullable SnapshotStagingArea stagingArea;
    private @Nullable OutputStream file;

    Download(long offered) {
      bytesMax = POLICY.downloadBytesMax(offered);
    }

    /// @param compressed the next part as received; may be empty
    void add(byte[] compressed) throws IOException, MalformedMessageException {
      byte[] part =
          compressed.length == 0
              ? compressed
              : FrameCompressor.decompressPart(compressed, WireFormat.SNAPSHOT_PART_BYTES_MAX);
      bytes += part.length;
      if (bytes > bytesMax) {
        throw new IOException(
            "the snapshot is much larger than announced; the limit is " + bytesMax + " bytes");
      }
      if (stagingArea == null) {
        if (!transferPermit.tryAcquire()) {
          throw new IOException("the node is stopping");
        }
        try {
          stagingArea =
              SnapshotStagingArea.createFor(
                  settings.database(), SnapshotStagingArea.Direction.FROM_PEER);
        } catch (BackupRejectedException conflict) {
          throw new IOException(conflict.getMessage(), conflict);
        } finally {
          if (stagingArea == null) {
            transferPermit.release();
          }
        }
        file = Files.newOutputStream(stagingArea.file());
      }
      if (file != null) {
        file.write(part);
      }
    }

    /// Completes the download.
    ///
    /// @param totalBytes how many bytes the peer has sent; 0 if it withdrew its offer
    /// @return whether the node will restart from the snapshot
    boolean finish(long totalBytes) throws IOException, InterruptedException {
      SnapshotStagingArea staged = stagingArea;
      if (totalBytes == 0 || totalBytes != bytes || staged == null || file == null) {
        return false;
      }
      file.close();
      Optional<String> rejection = SnapshotWork.run(stop -> prepare(staged.file(), stop), () -> {});
      if (rejection.isPresent()) {
        disabled = true;
        LOG.log(
            Level.WARNING,
            "cannot use the downloaded snapshot; syncing incrementally instead reason={0}",
            rejection.get());
        return false;
      }
      ready = staged;
      stagingArea = null;
      transferPermit.release();
      LOG.log(
          Level.INFO,
          "snapshot downloaded; restarting from it as a new actor bytes={0}",
          Long.toString(bytes));
      requestRestart.run();
      return true;
    }

    /// Deletes the downloaded data unless the snapshot was accepted.
    @Override
    public void close() throws IOException {
      SnapshotStagingArea unused = stagingArea;
      if (unused != null) {
        stagingArea = null;
        try (unused;
            OutputStream _ = file) {
          bytes = 0;
        } finally {
          transferPermit.release();
        }
      }
    }
  }

  /// @return why this node cannot use the snapshot; empty if it is ready
  private Optional<String> prepare(Path snapshot, BooleanSupplier stop) {
    try (Replica replica = PeerSnapshot.receive(snapshot, Stores.newActor(), clock, stop)) {
      schema.applyTo(replica);
      return Optional.empty();
    } catch (SqliteException | IllegalStateException | SchemaException problem) {
      return Optional.of(FailureReason.of(problem));
    }
  }

  /// Replaces the database with the downloaded snapshot, if there is one, and carries over
  /// everything that the node has received or written in the meantime. The node must be closed.
  ///
  /// @return false if there was a snapshot and it could not be installed
  public boolean install() {
    SnapshotStagingArea staged = ready;
    if (staged == null) {
      return true;
    }
    ready = null;
    Path database = settings.database();
    try (staged;
        DatabaseLock lock = DatabaseLock.acquireForReplacement(database)) {
      Optional<String> objection = POLICY.reasonNotToInstall(new SnapshotFacts(database));
      if (objection.isPresent()) {
        throw new IOException(objection.get());
      }
      try (Replica replica = Replica.open(ReplicaConfig.file(staged.file(), null), clock)) {
        PeerSnapshot.copyMissingState(replica, database);
      }
      staged.replaceDatabase();
      lock.databaseReplaced();
      return true;
    } catch (IOException
        | SqliteException
        | IllegalStateException
        | BackupRejectedException problem) {
      LOG.log(
          Level.WARNING,
          "cannot install the snapshot; continuing with the existing database reason={0}",
          FailureReason.of(problem));
      return false;
    }
  }

  /// Deletes a snapshot that was not installed.
  public void discard() {
    try (SnapshotStagingArea _ = ready) {
      ready = null;
    } catch (IOException problem) {
      LOG.log(
          Level.WARNING,
          "cannot delete an unused snapshot from the database directory reason={0}",
          FailureReason.of(problem));
    }
  }

  /// Waits for a download in progress, which ends with its stream, and rejects further ones.
  @Override
  public void close() {
    disabled = true;
    transferPermit.acquireUninterruptibly();
  }
}
