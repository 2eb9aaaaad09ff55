package dev.verdigris.store;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;

/// Tells a listener of versions that are durable, in their order, on any thread.
///
/// To tell it may wake another thread, which on a busy machine runs at once, in the place of the
/// one that woke it. So whoever answers a client does that first. What is left when the next
/// transaction begins is told then.
final class CommitNotifier {
  private final StoreListener listener;
  private final Queue<Commit> untold = new ConcurrentLinkedQueue<>();
  private final ReentrantLock telling = new ReentrantLock();

  CommitNotifier(StoreListener listener) {
    this.listener = listener;
  }

  /// Notes what is to be told. For who has the replica, so that it is in order.
  void add(List<Commit> commits) {
    untold.addAll(commits);
  }

  /// Tells all that was noted. It is told when this returns, also if another thread was at it.
  void tell() {
    telling.lock();
    try {
      for (Commit next = untold.poll(); next != null; next = untold.poll()) {
        listener.committed(next);
      }
    } finally {
      telling.unlock();
    }
  }

  /// As [#tell], but leaves it to another thread that is at it.
  void tellRest() {
    while (!untold.isEmpty() && telling.tryLock()) { // it may have looked before we added
      try {
        tell();
      } finally {
        telling.unlock();
      }
    }
  }
}
