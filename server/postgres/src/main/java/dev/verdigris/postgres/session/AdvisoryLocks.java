package dev.verdigris.postgres.session;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// PostgreSQL advisory locks: locks on numeric keys whose meaning the clients define. Migration
/// tools use them so that only one instance runs at a time. The locks are local to this node; a
/// lock acquired here is not held on other nodes.
public final class AdvisoryLocks {
  /// How often a waiting session checks whether its statement was interrupted.
  private static final long POLL_MILLIS = 50;

  private final Map<Key, SessionLocks> owners = new HashMap<>();

  /// A lock key, which consists of one number or of two.
  private record Key(long first, long second) {
    static Key of(Arguments arguments) {
      return arguments.count() == 1
          ? new Key(Long.MIN_VALUE, arguments.longAt(0))
          : new Key(arguments.longAt(0), arguments.longAt(1));
    }
  }

  /// @param isInterrupted whether the session's current statement must stop
  SessionLocks forSession(BooleanSupplier isInterrupted) {
    return new SessionLocks(isInterrupted);
  }

  private synchronized boolean tryAcquire(Key key, SessionLocks holder) {
    return owners.computeIfAbsent(key, _ -> holder) == holder;
  }

  private synchronized boolean await(Key key, SessionLocks holder) throws InterruptedException {
    while (!tryAcquire(key, holder)) {
      if (holder.isInterrupted.getAsBoolean()) {
        return false;
      }
      wait(POLL_MILLIS);
    }
    return true;
  }

  private synchronized void release(Set<Key> keys) {
    keys.forEach(owners::remove);
    notifyAll();
  }

  /// The locks of one session. Confined to the session's thread.
  final class SessionLocks {
    private final BooleanSupplier isInterrupted;

    /// How many times each session-level lock was acquired.
    private final Map<Key, Integer> counts = new HashMap<>();

    private final Set<Key> transactionLocks = new HashSet<>();

    private SessionLocks(BooleanSupplier isInterrupted) {
      this.isInterrupted = isInterrupted;
    }

    void register(Connection connection) {
      Set<FunctionFlag> flags = Set.of(FunctionFlag.DIRECTONLY);
      for (int arguments = 1; arguments <= 2; arguments++) {
        for (String kind : List.of("", "_xact")) {
          boolean isTransactionScoped = !kind.isEmpty();
          connection.createFunction(
              "pg_try_advisory" + kind + "_lock",
              arguments,
              flags,
              (args, result) ->
                  result.setLong(
                      recordIfAcquired(Key.of(args), isTransactionScoped, tryAcquire(args))
                          ? 1
                          : 0));
          connection.createFunction(
              "pg_advisory" + kind + "_lock",
              arguments,
              flags,
              (args, result) -> lock(args, isTransactionScoped, result));
        }
        connection.createFunction(
            "pg_advisory_unlock",
            arguments,
            flags,
            (args, result) -> result.setLong(unlock(Key.of(args)) ? 1 : 0));
      }
      connection.createFunction(
          "pg_advisory_unlock_all",
          0,
          flags,
          (_, result) -> {
            unlockAll();
            result.setText("");
          });
    }

    private boolean tryAcquire(Arguments args) {
      return AdvisoryLocks.this.tryAcquire(Key.of(args), this);
    }

    private void lock(Arguments args, boolean isTransactionScoped, FunctionResult result) {
      try {
        if (recordIfAcquired(Key.of(args), isTransactionScoped, await(Key.of(args), this))) {
          result.setText("");
          return;
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      result.setError("interrupted: another session holds the advisory lock");
    }

    private boolean recordIfAcquired(Key key, boolean isTransactionScoped, boolean isAcquired) {
      if (isAcquired && isTransactionScoped) {
        transactionLocks.add(key);
      } else if (isAcquired) {
        counts.merge(key, 1, Integer::sum);
      }
      return isAcquired;
    }

    private boolean unlock(Key key) {
      Integer count = counts.get(key);
      if (count == null) {
        return false;
      }
      if (count > 1) {
        counts.put(key, count - 1);
      } else {
        counts.remove(key);
        releaseUnlessHeld(Set.of(key));
      }
      return true;
    }

    /// Releases all session-level locks. Transaction-level locks last until the transaction ends.
    void unlockAll() {
      Set<Key> keys = Set.copyOf(counts.keySet());
      counts.clear();
      releaseUnlessHeld(keys);
    }

    void endTransaction() {
      if (!transactionLocks.isEmpty()) {
        Set<Key> ended = Set.copyOf(transactionLocks);
        transactionLocks.clear();
        releaseUnlessHeld(ended);
      }
    }

    private void releaseUnlessHeld(Set<Key> keys) {
      var free = new HashSet<>(keys);
      free.removeAll(counts.keySet());
      free.removeAll(transactionLocks);
      release(free);
    }

    /// Releases all locks when the session ends.
    void releaseAll() {
      var all = new HashSet<>(transactionLocks);
      all.addAll(counts.keySet());
      release(all);
    }
  }
}
