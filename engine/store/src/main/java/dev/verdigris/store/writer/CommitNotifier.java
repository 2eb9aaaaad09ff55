package dev.verdigris.store.writer;

import dev.verdigris.store.Commit;
import dev.verdigris.store.StoreListener;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Notifies the [StoreListener] of local commits in version order. Thread-safe.
///
/// A notification may wake another thread, which on a busy machine preempts the notifying thread.
/// A thread that is responding to a client therefore responds first. Notifications that are still
/// pending when the next transaction begins are delivered then.
public final class CommitNotifier {

  private final StoreListener listener;

  private final Queue<Commit> pending = new ConcurrentLinkedQueue<>();
  private final ReentrantLock deliveryLock = new ReentrantLock();

  public CommitNotifier(StoreListener listener) {
    this.listener = listener;
  }

  /// Queues the notifications for the local versions of one SQLite transaction. Only the
  /// thread that owns the replica may call this, which keeps the versions in order.
  public void add(List<Commit> commits) {
    pending.addAll(commits);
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
