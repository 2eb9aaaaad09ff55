package dev.verdigris.sqlite;

import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;

/// An object whose methods SQLite calls. Generating a native stub for each method takes longer than
/// opening a small database, so these objects outlive their connection and are pooled for the next
/// one.
interface UpcallTarget {
  /// Clears this object's state and returns it to its pool. Called after the connection is closed.
  void release();

  /// A pool of idle objects. The total number of objects never exceeds the peak number in use at
  /// once.
  final class Pool<T extends UpcallTarget> {
    private final ConcurrentLinkedDeque<T> idle = new ConcurrentLinkedDeque<>();
    private final Supplier<T> factory;

    Pool(Supplier<T> factory) {
      this.factory = factory;
    }

    T take() {
      T pooled = idle.pollFirst();
      return pooled == null ? factory.get() : pooled;
    }

    void release(T target) {
      idle.addFirst(target);
    }
  }
}
