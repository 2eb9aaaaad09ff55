package dev.verdigris.sqlite;

import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;

/// An object whose methods SQLite calls. Native code is made for each method, which takes longer
/// than to open a small database; so the objects outlive their connection and serve the next one.
interface Callee {
  /// Once the connection is closed: forgets what it served, and waits for another.
  void release();

  /// Those that wait. They and those in use are never more than were in use at once.
  final class Pool<T extends Callee> {
    private final ConcurrentLinkedDeque<T> idle = new ConcurrentLinkedDeque<>();
    private final Supplier<T> make;

    Pool(Supplier<T> make) {
      this.make = make;
    }

    T take() {
      T waiting = idle.pollFirst();
      return waiting == null ? make.get() : waiting;
    }

    void giveBack(T callee) {
      idle.addFirst(callee);
    }
  }
}
