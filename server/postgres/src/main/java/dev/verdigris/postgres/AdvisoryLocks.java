package dev.verdigris.postgres;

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

/// Locks on numbers, which clients give a meaning: migration tools take one, so that of two only
/// one works. Each node has its own; who has locked something here has not locked it elsewhere.
final class AdvisoryLocks {
  /// How long a wait goes on before it looks whether it is to end.
  private static final long LOOK_MILLIS = 50;

  private final Map<Key, Holder> owners = new HashMap<>();

  /// One number, or two that are a key together.
  private record Key(long first, long second) {
    static Key of(Arguments arguments) {
      return arguments.count() == 1
          ? new Key(Long.MIN_VALUE, arguments.longAt(0))
          : new Key(arguments.longAt(0), arguments.longAt(1));
    }
  }

  /// @param isDue whether what the session does now is to end
  Holder session(BooleanSupplier isDue) {
    return new Holder(isDue);
  }

  private synchronized boolean take(Key key, Holder by) {
    return owners.computeIfAbsent(key, _ -> by) == by;
  }

  private synchronized boolean await(Key key, Holder by) throws InterruptedException {
    while (!take(key, by)) {
      if (by.isDue.getAsBoolean()) {
        return false;
      }
      wait(LOOK_MILLIS);
    }
    return true;
  }

  private synchronized void release(Set<Key> keys) {
    keys.forEach(owners::remove);
    notifyAll();
  }

  /// What one session has locked. For its thread.
  final class Holder {
    private final BooleanSupplier isDue;

    /// How often each was taken.
    private final Map<Key, Integer> counts = new HashMap<>();

    private final Set<Key> ofTransaction = new HashSet<>();

    private Holder(BooleanSupplier isDue) {
      this.isDue = isDue;
    }

    void register(Connection connection) {
      Set<FunctionFlag> flags = Set.of(FunctionFlag.DIRECTONLY);
      for (int arguments = 1; arguments <= 2; arguments++) {
        for (String kind : List.of("", "_xact")) {
          boolean isOfTransaction = !kind.isEmpty();
          connection.createFunction(
              "pg_try_advisory" + kind + "_lock",
              arguments,
              flags,
              (given, result) ->
                  result.setLong(note(Key.of(given), isOfTransaction, take(given)) ? 1 : 0));
          connection.createFunction(
              "pg_advisory" + kind + "_lock",
              arguments,
              flags,
              (given, result) -> lock(given, isOfTransaction, result));
        }
        connection.createFunction(
            "pg_advisory_unlock",
            arguments,
            flags,
            (given, result) -> result.setLong(unlock(Key.of(given)) ? 1 : 0));
      }
    }

    private boolean take(Arguments given) {
      return AdvisoryLocks.this.take(Key.of(given), this);
    }

    private void lock(Arguments given, boolean isOfTransaction, FunctionResult result) {
      try {
        if (note(Key.of(given), isOfTransaction, await(Key.of(given), this))) {
          result.setText("");
          return;
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      result.setError("interrupted: another session has the lock");
    }

    private boolean note(Key key, boolean isOfTransaction, boolean isTaken) {
      if (isTaken && isOfTransaction) {
        ofTransaction.add(key);
      } else if (isTaken) {
        counts.merge(key, 1, Integer::sum);
      }
      return isTaken;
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

    void endTransaction() {
      if (!ofTransaction.isEmpty()) {
        Set<Key> ended = Set.copyOf(ofTransaction);
        ofTransaction.clear();
        releaseUnlessHeld(ended);
      }
    }

    private void releaseUnlessHeld(Set<Key> keys) {
      var free = new HashSet<>(keys);
      free.removeAll(counts.keySet());
      free.removeAll(ofTransaction);
      release(free);
    }

    /// The client is gone.
    void end() {
      var all = new HashSet<>(ofTransaction);
      all.addAll(counts.keySet());
      release(all);
    }
  }
}
