package dev.verdigris.node.loop;

import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Replication;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Hands our own transactions to the loop after their commit, in chunks to be broadcast. Small ones
/// come with the commit; the others are read back, in their order, and may be overtaken. None is
/// read back before the first peer is up, as when the first node of a cluster is filled: who comes
/// later syncs.
public final class LocalChangePublisher {
  /// Commits that may wait to be read back. Beyond it the oldest is not broadcast; sync brings
  /// it.
  static final int COMMITS_WAITING_MAX = 8_192;

  private static final System.Logger LOG = System.getLogger(LocalChangePublisher.class.getName());

  private final AtomicReference<? extends @Nullable Replication> store;
  private final Inbox inbox;
  private final ArrayBlockingQueue<Job> waiting = new ArrayBlockingQueue<>(COMMITS_WAITING_MAX);
  private final LongAdder skipped = new LongAdder();
  private final Thread thread;
  private volatile boolean hasHadPeer;

  /// @param onlyEnd whether all but the last chunk is left out
  private record Job(DbVersion version, boolean onlyEnd) {}

  /// @param store set before the first commit
  public LocalChangePublisher(AtomicReference<? extends @Nullable Replication> store, Inbox inbox) {
    this.store = store;
    this.inbox = inbox;
    this.thread = Thread.ofVirtual().name("producer").unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /// There is somebody to tell.
  public void peerIsUp() {
    hasHadPeer = true;
  }

  /// Takes a commit on the writer's thread, in the order of commits. Waits if the loop is far
  /// behind: then writers wait too.
  public void committed(Commit commit) {
    Changeset.Full all = commit.changes();
    try {
      inbox.committed(commit.book(), all);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The store is closing: nobody is to be told.
    }
    if (all == null && hasHadPeer) {
      enqueue(new Job(commit.version(), false));
    }
  }

  /// Hands the last chunk of a version to the loop once more.
  public void again(DbVersion version) {
    enqueue(new Job(version, true));
  }

  private void enqueue(Job job) {
    while (!waiting.offer(job)) {
      if (waiting.poll() != null) {
        skipped.increment();
      }
    }
  }

  private void run() {
    try {
      while (true) {
        read(waiting.take());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (Stopped _) {
      // The node is stopping; peers get the rest by sync.
    }
  }

  private void read(Job job) {
    try {
      produce(job);
    } catch (Stopped stopping) {
      throw stopping;
    } catch (RuntimeException failure) { // it shall not keep the next ones from being broadcast
      skipped.increment();
      LOG.log(
          Level.WARNING,
          "own version not broadcast, sync will bring it version={0}" + " reason={1}",
          job.version(),
          failure);
    }
  }

  private void produce(Job job) {
    Objects.requireNonNull(store.get())
        .readVersion(
            job.version(),
            changeset -> {
              if (changeset instanceof Changeset.Full chunk
                  && (!job.onlyEnd() || chunk.seqs().last().equals(chunk.lastSeq()))) {
                try {
                  inbox.produced(chunk);
                } catch (InterruptedException _) {
                  Thread.currentThread().interrupt();
                  throw new Stopped();
                }
              }
            });
  }

  /// How many commits were not broadcast because too many waited or they could not be read.
  public long skipped() {
    return skipped.sum();
  }

  public void close() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }

  private static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1;
  }
}
