package dev.verdigris.node.loop;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Input;
import dev.verdigris.store.BroadcastRead;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Replication;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Passes committed local transactions to the event loop in chunks, to be broadcast. A small
/// transaction arrives with its commit. Larger ones are read back from the database in commit
/// order, so small ones may overtake them. Nothing is read back before the first peer is up, for
/// example while the first node of a cluster is being loaded; peers that join later use sync.
public final class LocalChangePublisher {
  /// The maximum number of commits waiting to be read back. Beyond it, the oldest is not broadcast
  /// and reaches peers through sync.
  static final int COMMITS_WAITING_MAX = 8_192;

  private static final System.Logger LOG = System.getLogger(LocalChangePublisher.class.getName());

  private final AtomicReference<? extends @Nullable Replication> store;
  private final Inbox inbox;
  private final ArrayBlockingQueue<BroadcastRead> jobs =
      new ArrayBlockingQueue<>(COMMITS_WAITING_MAX);
  private final LongAdder skipped = new LongAdder();
  private final Thread thread;
  private volatile boolean hasHadPeer;

  /// The earlier versions of the last commit that found no job waiting. Later jobs share them, which
  /// saves memory. Only [#committed] uses this field, and its calls do not overlap.
  private SortedMap<ActorId, ActorVersions> earlier = Collections.emptySortedMap();

  /// @param store must be set before the first commit
  public LocalChangePublisher(AtomicReference<? extends @Nullable Replication> store, Inbox inbox) {
    this.store = store;
    this.inbox = inbox;
    this.thread = Thread.ofVirtual().name("change-publisher").unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /// Records that there is a peer to broadcast to.
  public void onPeerUp() {
    hasHadPeer = true;
  }

  /// Returns whether a peer has been up. Until then, commits need not include their changes.
  public boolean hasHadPeer() {
    return hasHadPeer;
  }

  /// Receives a commit on the writer thread, in commit order. Blocks if the event loop is far
  /// behind, which applies backpressure to writers.
  public void committed(Commit commit) {
    Changeset.Full changes = commit.changes();
    try {
      EpochState.Current epoch = commit.renewedEpoch();
      if (epoch != null) {
        inbox.put(new Inbox.Item.ForNode(new Input.EpochRenewed(epoch)));
      }
      inbox.putCommit(commit.actorVersions(), changes);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The store is closing, so no broadcast is needed.
    }
    if (changes != null) {
      Objects.requireNonNull(store.get()).writeRates().add(changes);
    } else if (hasHadPeer) {
      earlier = jobs.isEmpty() ? commit.earlierVersions() : earlier;
      enqueue(new BroadcastRead(commit.version(), earlier, false));
    }
  }

  /// Passes the last chunk of a version to the event loop again.
  public void republishLastChunk(DbVersion version) {
    enqueue(BroadcastRead.rebroadcast(version));
  }

  private void enqueue(BroadcastRead job) {
    while (!jobs.offer(job)) {
      if (jobs.poll() != null) {
        skipped.increment();
      }
    }
  }

  private void run() {
    try {
      while (true) {
        read(jobs.take());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (StoppedException _) {
      // The node is stopping. Peers receive the remaining versions through sync.
    }
  }

  private void read(BroadcastRead job) {
    try {
      produce(job);
    } catch (StoppedException stopping) {
      throw stopping;
    } catch (RuntimeException failure) { // one failure must not block later broadcasts
      skipped.increment();
      LOG.log(
          Level.WARNING,
          "cannot read a local version for broadcast; peers will receive it through sync"
              + " version={0} reason={1}",
          job.version(),
          failure);
    }
  }

  private void produce(BroadcastRead job) {
    Objects.requireNonNull(store.get())
        .readForBroadcast(
            job.version(),
            job.earlier(),
            new ChunkSink() {
              @Override
              public boolean wants(Changeset changeset) {
                return !LargeRowLimits.isLarge(changeset.estimatedBytes());
              }

              @Override
              public void accept(Changeset changeset) {
                if (changeset instanceof Changeset.Full chunk && job.includes(chunk)) {
                  Objects.requireNonNull(store.get()).writeRates().add(chunk);
                  try {
                    inbox.putLocalChunk(chunk);
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    throw new StoppedException();
                  }
                }
              }
            });
  }

  /// Returns how many commits were not broadcast because the queue was full or they could not be
  /// read.
  public long skipped() {
    return skipped.sum();
  }

  public void close() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }

  private static final class StoppedException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }
}
