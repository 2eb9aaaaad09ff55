package dev.verdigris.store.writer;

import dev.verdigris.model.Changeset;
import dev.verdigris.model.Epoch;
import dev.verdigris.store.Commit;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.ReplicaCore;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Merges small batches on the thread that received them, which saves a thread hand-over between
/// the network and the subscribers. That thread also answers the failure detector's probes, so it
/// takes only work that is short by construction, and waits for no lock and no disk sync.
/// Thread-safe.
final class InlineMerges {
  /// The largest batch: about 50 small cells.
  static final long BYTES_MAX = 4 << 10;

  /// Batches that follow each other more closely are cheaper to merge together on the writer thread.
  static final long IDLE_NANOS_MIN = 500_000;

  /// A merge that takes this long has waited for the disk or the CPU.
  static final long SLOW_NANOS = 10_000_000;

  /// How long the writer thread does all merges after a slow one.
  static final long BACKOFF_NANOS = 1_000_000_000;

  private final Writer writer;
  private final CommitNotifier commits;
  private final DiskMonitor disk;
  private final LongSupplier nanoClock;
  private volatile long disabledUntilNanos;

  InlineMerges(Writer writer, CommitNotifier commits, DiskMonitor disk, LongSupplier nanoClock) {
    this.writer = writer;
    this.commits = commits;
    this.disk = disk;
    this.nanoClock = nanoClock;
    disabledUntilNanos = nanoClock.getAsLong();
  }

  /// @return false if the writer thread must merge the batch; `onCompletion` was then not called
  boolean tryMerge(
      List<Changeset> batch, List<Epoch> epochs, Consumer<@Nullable RemoteResult> onCompletion) {
    long started = nanoClock.getAsLong();
    if (started - disabledUntilNanos < 0 || !isSmall(batch)) {
      return false;
    }
    boolean isMerged =
        writer.tryRunIfIdle(IDLE_NANOS_MIN, replica -> merge(replica, batch, epochs, onCompletion));
    long now = nanoClock.getAsLong();
    if (now - started >= SLOW_NANOS) {
      disabledUntilNanos = now + BACKOFF_NANOS;
    }
    return isMerged;
  }

  private static boolean isSmall(List<Changeset> batch) {
    long bytes = 0;
    for (int i = 0; i < batch.size() && bytes <= BYTES_MAX; i++) {
      bytes += batch.get(i).estimatedBytes();
    }
    return bytes <= BYTES_MAX;
  }

  private boolean merge(
      ReplicaCore replica,
      List<Changeset> batch,
      List<Epoch> epochs,
      Consumer<@Nullable RemoteResult> onCompletion) {
    RemoteResult result;
    replica.connection().busyTimeout(Duration.ZERO);
    try {
      if (replica.storage().syncsCommits() || !replica.merger().isSelfContained(batch)) {
        return false;
      }
      result = replica.merger().apply(batch, epochs);
    } catch (RuntimeException failure) {
      if (Writer.isFatal(failure)) {
        throw failure;
      }
      return false; // The writer thread waits for a lock, or reports the failure if it recurs.
    } finally {
      replica.connection().busyTimeout(Connections.BUSY_TIMEOUT);
    }
    disk.commitSucceeded();
    commits.updateVersionVector(result.updatedVersions());
    Commit resolution = result.orphanCommit();
    if (resolution != null) {
      // Delivering it could wait for the calling thread. The maintenance thread does that later.
      commits.add(List.of(resolution));
    }
    onCompletion.accept(result);
    return true;
  }
}
