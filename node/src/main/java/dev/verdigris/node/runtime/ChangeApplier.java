package dev.verdigris.node.runtime;

import dev.verdigris.crr.types.ParkedVersion;
import dev.verdigris.model.Changeset;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.Replication;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hands batches of remote changes to the database writer, and reports each result to the event
/// loop and to the merge listeners.
final class ChangeApplier {
  private static final System.Logger LOG = System.getLogger(ChangeApplier.class.getName());

  /// A batch that waits for longer counts as stalled.
  private static final long STALL_NANOS = Duration.ofSeconds(2).toNanos();

  /// How long a failure counts after other batches have succeeded, as on a nearly full disk.
  private static final long FAILURE_NANOS = Duration.ofSeconds(30).toNanos();

  /// While the node catches up, older changes do not count as current writes.
  private static final Duration RECENT_WRITE_AGE_MAX = Duration.ofMinutes(5);

  private final Replication store;
  private final Inbox inbox;
  private final Consumer<Throwable> onStoreFailure;
  private final CatchUpStatus catchUp;
  private final RecentLag lag;
  private volatile MergeListener listener = MergeListener.NONE;

  /// When the first batch since the last success was queued; null if there is none.
  private volatile @Nullable Long unappliedSinceNanos;

  private volatile long failedNanos = System.nanoTime() - FAILURE_NANOS;

  /// @param onStoreFailure called if the database can no longer be written
  ChangeApplier(
      Replication store, Inbox inbox, CatchUpStatus catchUp, Consumer<Throwable> onStoreFailure) {
    this.lag = new RecentLag(System::nanoTime, catchUp::isCaughtUp);
    this.catchUp = catchUp;
    this.store = store;
    this.inbox = inbox;
    this.onStoreFailure = onStoreFailure;
  }

  RecentLag lag() {
    return lag;
  }

  synchronized void addListener(MergeListener added) {
    listener = new ListenerPair(listener, added);
  }

  /// Returns whether changes fail, or wait for the disk. Thread-safe.
  boolean isUnableToApply() {
    Long since = unappliedSinceNanos;
    long now = System.nanoTime();
    return (since != null && now - since > STALL_NANOS) || now - failedNanos < FAILURE_NANOS;
  }

  /// Queues a batch for the writer. Called on the event loop; does not block.
  void apply(Effect.Apply effect) {
    long queuedAt = System.nanoTime();
    if (unappliedSinceNanos == null) {
      unappliedSinceNanos = queuedAt;
    }
    try {
      store.apply(effect, result -> onApplied(effect, queuedAt, result));
    } catch (StoreException rejected) {
      LOG.log(Level.WARNING, "changes not applied reason={0}", rejected.getMessage());
      Throwable cause = store.failure();
      if (cause != null) {
        onStoreFailure.accept(cause);
      }
      // Without a result the state machine would never apply another batch. Another thread reports
      // it, because the event loop must not wait for space in its own inbox.
      Thread.ofVirtual().name("apply-failed").start(() -> inbox.submit(new Input.ApplyFailed()));
    }
  }

  /// Runs on the writer thread.
  private void onApplied(Effect.Apply effect, long queuedAt, @Nullable RemoteResult result) {
    if (result == null) {
      failedNanos = System.nanoTime();
      inbox.submit(new Input.ApplyFailed());
      return;
    }
    unappliedSinceNanos = null;
    long nanos = System.nanoTime() - queuedAt;
    MergeListener current = listener;
    current.merged(nanos);
    long now = System.currentTimeMillis();
    for (int i = 0; i < effect.batch().size(); i++) {
      if (effect.batch().get(i) instanceof Changeset.Full full && !effect.repeated().contains(i)) {
        Duration age =
            lag.add(full.actor(), Duration.ofMillis(now - full.timestamp().unixMillis()));
        if (catchUp.isCaughtUp() || age.compareTo(RECENT_WRITE_AGE_MAX) < 0) {
          store.writeRates().add(full);
        }
        current.merged(full, age, nanos);
      }
    }
    result
        .skippedTriggers()
        .forEach((table, error) ->
            LOG.log(
                Level.WARNING,
                "merged a remote change without the triggers of its table, which failed;"
                    + " rebuild the data that they maintain table={0} error={1}",
                table,
                error));
    for (ParkedVersion parked : result.parked()) {
      LOG.log(
          Level.WARNING,
          parked.isStored()
              ? "version parked until the schema changes actor={0} version={1} reason={2}"
              : "version rejected because too many others are waiting for a schema change"
                  + " actor={0} version={1} reason={2}",
          parked.actor(),
          parked.version(),
          parked.reason());
    }
    inbox.putApplied(new Input.Applied(result.updatedVersions(), result.hasParked()));
  }

  private record ListenerPair(MergeListener first, MergeListener second) implements MergeListener {
    @Override
    public void merged(long nanos) {
      first.merged(nanos);
      second.merged(nanos);
    }

    @Override
    public void merged(Changeset.Full changeset, Duration lag, long nanos) {
      first.merged(changeset, lag, nanos);
      second.merged(changeset, lag, nanos);
    }
  }
}
