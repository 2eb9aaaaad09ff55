package dev.verdigris.live;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The callers that wait until all queries have published a transaction. Guarded by the lock of the
/// [LiveThread].
final class PublicationWaiters {
  private static final class Waiter {
    private final long transaction;
    private final Runnable done;

    /// The queries whose full evaluation is awaited; null until the transaction has been processed.
    private @Nullable Set<LiveQuery> pending;

    private Waiter(long transaction, Runnable done) {
      this.transaction = transaction;
      this.done = done;
    }
  }

  private final List<Waiter> waiters = new ArrayList<>();

  void add(long transaction, Runnable done) {
    waiters.add(new Waiter(transaction, done));
  }

  boolean isEmpty() {
    return waiters.isEmpty();
  }

  /// Stops waiting for a query that has ended.
  void remove(LiveQuery query) {
    for (Waiter waiter : waiters) {
      if (waiter.pending != null) {
        waiter.pending.remove(query);
      }
    }
  }

  /// Passes the callback of each waiter that has nothing left to wait for to `onDone`.
  ///
  /// @param processed the number of the last transaction that has been evaluated incrementally
  void complete(long processed, QueryRegistry registry, Consumer<Runnable> onDone) {
    for (Waiter waiter : List.copyOf(waiters)) {
      if (processed >= waiter.transaction) {
        if (waiter.pending == null) {
          waiter.pending = new LinkedHashSet<>(registry.all());
        }
        waiter.pending.removeIf(query -> !query.isRunning() && !query.isStale());
        if (waiter.pending.isEmpty()) {
          waiters.remove(waiter);
          onDone.accept(waiter.done);
        }
      }
    }
  }
}
