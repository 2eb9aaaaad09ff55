package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.backend.Interruption;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.Locking.Strength;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The locks of `FOR UPDATE`, `FOR SHARE` and `LOCK TABLE` on one node. Thread-safe.
///
/// Locks are acquired only on the writer thread, so a row that a statement finds unlocked stays so
/// until the statement ends. Sessions wait on their own threads.
public final class RowLocks {
  /// The maximum number of locks that one transaction holds.
  static final int LOCKS_MAX = 100_000;

  /// How often a waiting session checks whether its statement was interrupted.
  private static final long POLL_MILLIS = 50;

  /// A lock on a row, or with the key [Locking#WHOLE_TABLE] on all rows.
  record Lock(String table, String key, Strength strength) {}

  private record Grant(Holder holder, Strength strength) {}

  /// The granted locks, by table and key.
  private final Map<String, Map<String, List<Grant>>> grants = new HashMap<>();

  private volatile boolean isEmpty = true;

  Holder newHolder() {
    return new Holder();
  }

  /// The locks of one session's transaction.
  final class Holder {
    private final List<Lock> held = new ArrayList<>();
    private @Nullable Lock awaited;

    private Holder() {}

    /// Returns whether another session has a lock in this table.
    boolean isContended(String table) {
      if (isEmpty) {
        return false;
      }
      synchronized (RowLocks.this) {
        return grants.getOrDefault(table, Map.of()).values().stream()
            .flatMap(List::stream)
            .anyMatch(grant -> grant.holder() != this);
      }
    }

    boolean isAvailable(Lock lock) {
      synchronized (RowLocks.this) {
        return blockers(lock).isEmpty();
      }
    }

    private Set<Holder> blockers(Lock lock) {
      Map<String, List<Grant>> rows = grants.getOrDefault(lock.table(), Map.of());
      var blockers = new HashSet<Holder>();
      boolean excludesRowLocks =
          lock.key().equals(Locking.WHOLE_TABLE) && lock.strength() == Strength.UPDATE;
      for (String key :
          excludesRowLocks ? rows.keySet() : List.of(lock.key(), Locking.WHOLE_TABLE)) {
        for (Grant grant : rows.getOrDefault(key, List.of())) {
          if (grant.holder() != this && grant.strength().conflictsWith(lock.strength())) {
            blockers.add(grant.holder());
          }
        }
      }
      return blockers;
    }

    /// Acquires locks that the caller has found [available][#isAvailable].
    void acquire(List<Lock> locks) {
      synchronized (RowLocks.this) {
        for (Lock lock : locks) {
          List<Grant> row =
              grants
                  .computeIfAbsent(lock.table(), _ -> new HashMap<>())
                  .computeIfAbsent(lock.key(), _ -> new ArrayList<>(1));
          var grant = new Grant(this, lock.strength());
          if (!row.contains(grant)) {
            row.add(grant);
            held.add(lock);
          }
        }
        isEmpty = grants.isEmpty();
      }
    }

    /// Returns the number of locks held.
    int count() {
      if (isEmpty) {
        return 0;
      }
      synchronized (RowLocks.this) {
        return held.size();
      }
    }

    /// Releases all locks but the first `kept`.
    void releaseAfter(int kept) {
      if (count() <= kept) {
        return;
      }
      synchronized (RowLocks.this) {
        while (held.size() > kept) {
          Lock lock = held.removeLast();
          Map<String, List<Grant>> rows = Objects.requireNonNull(grants.get(lock.table()));
          List<Grant> row = Objects.requireNonNull(rows.get(lock.key()));
          row.remove(new Grant(this, lock.strength()));
          if (row.isEmpty()) {
            rows.remove(lock.key());
          }
          if (rows.isEmpty()) {
            grants.remove(lock.table());
          }
        }
        isEmpty = grants.isEmpty();
        RowLocks.this.notifyAll();
      }
    }

    /// Waits until a lock is available, without acquiring it.
    ///
    /// @param timeout zero for no limit
    /// @throws PgException on a deadlock, a timeout or an interruption
    void await(Lock lock, Duration timeout, Interruption interruption) {
      long startNanos = System.nanoTime();
      synchronized (RowLocks.this) {
        awaited = lock;
        try {
          while (!blockers(lock).isEmpty()) {
            if (waitsFor(this, new HashSet<>())) {
              throw new PgException("40P01", "deadlock detected")
                  .withHint(
                      "Retry the transaction, and lock rows in the same order in all"
                          + " transactions.");
            }
            if (interruption.isInterrupted()) {
              throw interruption.error();
            }
            if (!timeout.isZero()
                && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)
                    >= timeout.toMillis()) {
              throw new PgException(
                  SqlStates.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
            }
            RowLocks.this.wait(POLL_MILLIS);
          }
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw interruption.error();
        } finally {
          awaited = null;
        }
      }
    }

    /// Returns whether this session waits for another, directly or through further sessions.
    private boolean waitsFor(Holder other, Set<Holder> visited) {
      return awaited != null
          && visited.add(this)
          && blockers(awaited).stream()
              .anyMatch(blocker -> blocker == other || blocker.waitsFor(other, visited));
    }
  }
}
