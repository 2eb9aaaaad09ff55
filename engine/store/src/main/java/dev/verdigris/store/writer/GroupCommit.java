package dev.verdigris.store.writer;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Commit;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.WrappedCheckedException;
import dev.verdigris.store.replica.LocalWrites;
import dev.verdigris.store.replica.ReplicaCore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs queued client transactions in one SQLite transaction, so that they share the cost of its
/// commit. Confined to the writer thread.
///
/// No transaction waits for a group to fill. A group consists of the transactions that arrive while
/// its members run, and a transaction that finds the writer idle commits alone. Members complete
/// when the group has committed. A member that fails completes immediately, and only its own work
/// is rolled back.
///
/// One member can make SQLite roll back the whole transaction: with `OR ROLLBACK`, by being
/// interrupted during a write, or by running out of disk space. A deferred constraint that one
/// member violates makes the commit fail for all. In these cases the group is dissolved, and each
/// of the other members runs again alone.
public final class GroupCommit {
  /// The maximum group size. At this size, each member bears less than 1 % of the commit cost.
  public static final int MEMBERS_MAX = 128;

  /// How long a group accepts new members, which limits the delay for the first one.
  public static final long BATCH_NANOS_MAX = 5_000_000;

  /// How long a member may run while earlier members wait for the commit. A slower member is
  /// interrupted and runs again alone after them, repeating its work.
  static final long MEMBER_NANOS_MAX = 10_000_000;

  /// How long a transaction may run on a thread that must not block, such as an event loop.
  public static final long INLINE_NANOS_MAX = 1_000_000;

  private final ReplicaCore replica;
  private final LongAdder transactions = new LongAdder();
  private final LongAdder groups = new LongAdder();
  private final DiskMonitor disk;
  private final LongSupplier nanoClock;
  private final Consumer<List<Commit>> onCommit;
  private final Runnable notifyListener;
  private volatile @Nullable String rejection;

  /// @param nanoClock a monotonic clock
  /// @param onCommit receives the committed versions, in order, before their transactions complete
  /// @param notifyListener delivers the commit notifications; called before the transactions that
  ///     do not defer them complete
  public GroupCommit(
      ReplicaCore replica,
      DiskMonitor disk,
      LongSupplier nanoClock,
      Consumer<List<Commit>> onCommit,
      Runnable notifyListener) {
    this.replica = replica;
    this.disk = disk;
    this.nanoClock = nanoClock;
    this.onCommit = onCommit;
    this.notifyListener = notifyListener;
  }

  /// Returns the number of committed client transactions. Thread-safe, as is [#groups].
  public long transactions() {
    return transactions.sum();
  }

  /// Returns the number of SQLite commits that those transactions shared.
  public long groups() {
    return groups.sum();
  }

  /// Makes all later transactions fail with this message. Thread-safe.
  public void rejectAll(String reason) {
    rejection = reason;
  }

  /// Runs `first`, followed by transactions from `more` until it returns null or a limit is
  /// reached.
  public void run(LocalTransaction<?, ?> first, Supplier<@Nullable LocalTransaction<?, ?>> more) {
    LocalTransaction<?, ?> postponed = run(first, more, Long.MAX_VALUE);
    if (postponed != null) {
      runUngrouped(postponed);
    }
  }

  /// Runs a transaction alone, for at most [#INLINE_NANOS_MAX].
  ///
  /// @return false if it took longer; it was rolled back and must be run again
  public boolean tryRunInline(LocalTransaction<?, ?> transaction) {
    return run(transaction, () -> null, INLINE_NANOS_MAX) == null;
  }

  /// @param firstNanosMax how long the first transaction may run
  /// @return the transaction that was interrupted and must be run alone later, or null
  private @Nullable LocalTransaction<?, ?> run(
      LocalTransaction<?, ?> first,
      Supplier<@Nullable LocalTransaction<?, ?>> more,
      long firstNanosMax) {
    var succeeded = new ArrayList<LocalTransaction<?, ?>>();
    LocalTransaction<?, ?> postponed = null;
    try {
      boolean mustRunSeparately;
      try (LocalWrites.Group group = replica.localWrites().newGroup()) {
        postponed = runMembers(group, first, more, firstNanosMax, succeeded);
        mustRunSeparately = group.isAborted() || !commit(group, succeeded);
      }
      if (mustRunSeparately) {
        succeeded.forEach(this::runUngrouped);
      } else {
        completeMembers(succeeded);
      }
      return postponed;
    } catch (Throwable e) { // The writer is terminating.
      succeeded.forEach(member -> member.fail(e));
      if (postponed != null) {
        postponed.fail(e);
      }
      throw e;
    }
  }

  /// @param succeeded receives the members that ran successfully
  /// @return the last member if it must be run alone later, otherwise null
  private @Nullable LocalTransaction<?, ?> runMembers(
      LocalWrites.Group group,
      LocalTransaction<?, ?> first,
      Supplier<@Nullable LocalTransaction<?, ?>> more,
      long firstNanosMax,
      List<LocalTransaction<?, ?>> succeeded) {
    long started = nanoClock.getAsLong();
    LocalTransaction<?, ?> next = first;
    while (next != null) {
      long nanosMax = succeeded.isEmpty() ? firstNanosMax : MEMBER_NANOS_MAX;
      if (next.tryStart() && !runMember(next, group, nanosMax, succeeded)) {
        return next;
      }
      boolean acceptsMore =
          first.groupable()
              && !group.isAborted()
              && succeeded.size() < MEMBERS_MAX
              && nanoClock.getAsLong() - started < BATCH_NANOS_MAX;
      next = acceptsMore ? more.get() : null;
    }
    return null;
  }

  /// Reruns a transaction that has already started, so its caller is still waiting.
  private void runUngrouped(LocalTransaction<?, ?> transaction) {
    run(transaction, () -> null);
  }

  /// @return false if the member must be run alone later; true if it succeeded or has been failed
  private boolean runMember(
      LocalTransaction<?, ?> member,
      LocalWrites.Group group,
      long nanosMax,
      List<LocalTransaction<?, ?>> succeeded) {
    String reason = rejection;
    if (reason != null) {
      member.fail(new StoreException(StoreException.Reason.CLOSED, reason));
      return true;
    }
    long started = nanoClock.getAsLong();
    var stopped = new boolean[1];
    try {
      member.runIn(
          group,
          replica.connection(),
          nanosMax == Long.MAX_VALUE
              ? null
              : () -> stopped[0] |= nanoClock.getAsLong() - started >= nanosMax);
      succeeded.add(member);
    } catch (RuntimeException | Error e) {
      if (stopped[0]) {
        return false;
      }
      disk.suspectDiskFailure(e);
      member.fail(WrappedCheckedException.unwrap(e));
      if (Writer.isFatal(e)) {
        throw e;
      }
    }
    return true;
  }

  /// @return false if each member must be retried alone; true if the group committed, or if it
  ///     failed and all members have been failed
  private boolean commit(LocalWrites.Group group, List<LocalTransaction<?, ?>> succeeded) {
    try {
      group.commit();
    } catch (RuntimeException e) {
      if (succeeded.size() > 1 && e instanceof SqliteException failure && failure.isConstraint()) {
        return false;
      }
      disk.commitFailed(e);
      if (Writer.isFatal(e)) {
        throw e;
      }
      succeeded.forEach(member -> member.fail(e));
      succeeded.clear();
    }
    return true;
  }

  private void completeMembers(List<LocalTransaction<?, ?>> members) {
    var commits = new ArrayList<Commit>(members.size());
    for (LocalTransaction<?, ?> member : members) {
      Commit commit = member.commit();
      if (commit != null) {
        commits.add(commit);
      }
    }
    if (!commits.isEmpty()) {
      disk.commitSucceeded();
      transactions.add(members.size());
      groups.increment();
    }
    try {
      onCommit.accept(commits);
      boolean allCompleted = true;
      for (LocalTransaction<?, ?> member : members) {
        if (member.defersNotification()) {
          member.complete();
        } else {
          allCompleted = false;
        }
      }
      if (!allCompleted) {
        notifyListener.run();
      }
    } finally {
      members.forEach(LocalTransaction::complete);
    }
  }
}
