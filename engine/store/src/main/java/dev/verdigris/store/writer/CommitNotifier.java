package dev.verdigris.store.writer;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.store.Commit;
import dev.verdigris.store.StoreListener;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Publishes committed versions: updates the version vector that other threads read, and notifies
/// the [StoreListener] of local commits in version order. Thread-safe.
///
/// A notification may wake another thread, which on a busy machine preempts the notifying thread.
/// A thread that is responding to a client therefore responds first. Notifications that are still
/// pending when the next transaction begins are delivered then.
public final class CommitNotifier {
  private final ActorId actor;
  private final StoreListener listener;
  private final SortedMap<ActorId, ActorVersions> versionVector; // Guarded by its own monitor.
  private final Queue<Commit> pending = new ConcurrentLinkedQueue<>();
  private final ReentrantLock deliveryLock = new ReentrantLock();

  public CommitNotifier(
      ActorId actor, SortedMap<ActorId, ActorVersions> versionVector, StoreListener listener) {
    this.actor = actor;
    this.versionVector = new TreeMap<>(versionVector);
    this.listener = listener;
  }

  /// Returns a copy of the version vector as of the last commit.
  public SortedMap<ActorId, ActorVersions> versionVector() {
    synchronized (versionVector) {
      return Collections.unmodifiableSortedMap(new TreeMap<>(versionVector));
    }
  }

  /// Replaces the version vector entries that a merge has changed.
  void updateVersionVector(SortedMap<ActorId, ActorVersions> changed) {
    synchronized (versionVector) {
      versionVector.putAll(changed);
    }
  }

  /// Records the local versions of one SQLite transaction and queues their notifications. Only the
  /// thread that owns the replica may call this, which keeps the versions in order.
  public void add(List<Commit> commits) {
    if (!commits.isEmpty()) {
      synchronized (versionVector) {
        versionVector.put(actor, commits.getLast().actorVersions());
      }
      pending.addAll(commits);
    }
  }

  /// Adds one version and delivers its notification immediately. Does nothing if `commit` is null.
  public void publish(@Nullable Commit commit) {
    if (commit != null) {
      add(List.of(commit));
      deliver();
    }
  }

  /// Delivers all pending notifications, waiting for any other thread that is delivering them.
  public void deliver() {
    deliveryLock.lock();
    try {
      for (Commit next = pending.poll(); next != null; next = pending.poll()) {
        listener.committed(next);
      }
    } finally {
      deliveryLock.unlock();
    }
  }

  /// Delivers all pending notifications, unless another thread is already delivering them.
  void tryDeliver() {
    // Loops because a thread that failed to get the lock may have added a commit in the meantime.
    while (!pending.isEmpty() && deliveryLock.tryLock()) {
      try {
        deliver();
      } finally {
        deliveryLock.unlock();
      }
    }
  }
}
