package dev.verdigris.node.runtime;

import dev.verdigris.model.Position;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.position.ClientWaits;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.Store;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Issues the [Position]s of local writes, and lets clients wait until this node has applied a
/// position or until peers have stored it. The state machine decides both.
///
/// A wait blocks only the calling thread, which may be virtual, and holds no connection. Thread-safe.
public final class Positions implements AutoCloseable {
  /// The most waits at once. Further ones fail immediately.
  public static final int WAITS_MAX = 4_096;

  /// How long a client waits unless it specifies a timeout.
  public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);

  /// See [WaitGoal.Replicated#ALL_LIVE].
  public static final int ALL_LIVE = WaitGoal.Replicated.ALL_LIVE;

  /// The most epochs in the cache of applied positions. At the limit, the cache is cleared.
  private static final int CACHED_EPOCHS_MAX = 4_096;

  /// The most goals of one wait that are pursued at once.
  private static final int GOALS_AT_ONCE_MAX = 64;

  /// How often a wait checks the condition of its deadline, and the parked versions.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// How long a cancelled wait may take to report how many peers had confirmed.
  private static final Duration CANCEL_WAIT_MAX = Duration.ofSeconds(1);

  private final Store store;
  private final Inbox inbox;

  private final AtomicLong lastId = new AtomicLong();
  private final Semaphore permits = new Semaphore(WAITS_MAX);
  private final Map<Long, BlockingQueue<Effect.WaitEnded>> results = new ConcurrentHashMap<>();

  /// The highest version that is known to be applied, by [Position#endOfEpoch].
  private final Map<Position, Long> applied = new ConcurrentHashMap<>();

  private volatile boolean isClosed;

  /// @param inbox that of the event loop, whose [Effect.WaitEnded] must be passed to [#onEnded]
  public Positions(Store store, Inbox inbox) {
    this.store = store;
    this.inbox = inbox;
  }

  /// Parses the number of replicas that a client wants to wait for.
  ///
  /// @throws IllegalArgumentException unless `text` is a number or `all`
  public static int parseReplicas(String text) {
    if (!text.equals("all") && !text.matches("[0-9]{1,6}")) {
      throw new IllegalArgumentException("replicas must be the number of other nodes, or all");
    }
    return text.equals("all") ? ALL_LIVE : Integer.parseInt(text);
  }

  /// Returns the position of a transaction that this actor has committed.
  public Position of(Commit commit) {
    var position = new Position(store.actor(), commit.epochId(), commit.version().value());
    remember(position);
    return position;
  }

  /// Returns true if [#awaitApplied] would return at once. Does not block.
  public boolean areKnownApplied(List<Position> positions) {
    for (Position position : positions) {
      if (!isKnownApplied(position)) {
        return false;
      }
    }
    return true;
  }

  private boolean isKnownApplied(Position position) {
    return applied.getOrDefault(position.endOfEpoch(), 0L) >= position.version();
  }

  private void remember(Position position) {
    if (applied.size() >= CACHED_EPOCHS_MAX) {
      applied.clear();
    }
    applied.merge(position.endOfEpoch(), position.version(), Math::max);
  }

  /// Blocks until every later query on this node sees the writes at `positions`.
  ///
  /// @throws WaitFailedException if that has not happened by the deadline
  public void awaitApplied(List<Position> positions, Deadline deadline) {
    List<Position> unknown = positions.stream().filter(each -> !isKnownApplied(each)).toList();
    if (unknown.isEmpty()) {
      return;
    }
    acquirePermit("");
    try {
      if (!await(List.of(new WaitGoal.Applied(unknown)), deadline).isSatisfied()) {
        throw failure(
            deadline,
            "this node has not received the write of a position token; retry, or use the node that"
                + " returned the token");
      }
      boolean awaitsParked = ClientWaits.awaitsParkedVersions(store.actor(), unknown);
      while (awaitsParked && store.hasParkedVersions()) {
        if (shouldStop(deadline)) {
          throw failure(
              deadline,
              "this node has received the write of a position token, but its schema cannot hold"
                  + " that write yet, or one that may have replaced it; see `verdigris doctor`");
        }
        LockSupport.parkNanos(deadline.remainingNanos(POLL_INTERVAL.toNanos()));
      }
      unknown.forEach(this::remember);
    } catch (StoreException unavailable) {
      throw new WaitFailedException(false, String.valueOf(unavailable.getMessage()));
    } finally {
      permits.release();
    }
  }

  /// Blocks until other nodes have committed the writes at `positions`.
  ///
  /// @param includesStored whether they also need everything else that this node has stored. A
  ///     transaction that [relies on stored rows][Commit#reliesOnStoredRows] or changed nothing
  ///     does, because any actor may have written the rows that it found
  /// @param replicas their number, or [#ALL_LIVE]
  /// @throws WaitFailedException if that has not happened by the deadline. The writes remain
  ///     committed, and continue to replicate
  public void awaitReplicated(
      List<Position> positions, boolean includesStored, int replicas, Deadline deadline) {
    if (replicas == 0) {
      return;
    }
    String committed = "the write is committed on this node and continues to replicate, but ";
    acquirePermit(committed);
    try {
      List<WaitGoal> goals =
          ClientWaits.replicationGoals(positions, includesStored ? readStored() : null, replicas);
      Effect.WaitEnded result = await(goals, deadline);
      if (!result.isSatisfied()) {
        throw failure(
            deadline,
            committed
                + "only "
                + result.replicas()
                + " of "
                + (replicas == ALL_LIVE ? "the live" : String.valueOf(replicas))
                + " other nodes have confirmed it; check `verdigris members`");
      }
    } catch (StoreException unavailable) {
      throw new WaitFailedException(false, committed + unavailable.getMessage());
    } finally {
      permits.release();
    }
  }

  private ClientWaits.Stored readStored() {
    return new ClientWaits.Stored(
        store.actor(),
        store.actorsWithChanges(),
        store.storedVersionVector(),
        store.loadEpochs(),
        store.loadProvisionalVersions().stranded());
  }

  /// Syncs with a few reachable peers now, and blocks until their changes are applied.
  ///
  /// @return false if that has not happened by the deadline
  public boolean awaitSync(Deadline deadline) {
    acquirePermit("");
    try {
      return await(List.of(new WaitGoal.Synced()), deadline).isSatisfied();
    } finally {
      permits.release();
    }
  }

  /// Blocks until the wait for [WaitGoal.HandedOver] has ended, and returns whether it is satisfied.
  boolean awaitHandover(Deadline deadline) {
    return await(List.of(new WaitGoal.HandedOver()), deadline).isSatisfied();
  }

  private void acquirePermit(String messagePrefix) {
    if (!permits.tryAcquire()) {
      throw new WaitFailedException(
          false, messagePrefix + WAITS_MAX + " requests are already waiting for replication");
    }
  }

  /// Returns the result of the first goal that is not satisfied, or else a satisfied one.
  private Effect.WaitEnded await(List<WaitGoal> goals, Deadline deadline) {
    var begun = new ArrayDeque<Long>();
    Iterator<WaitGoal> rest = goals.iterator();
    var result = new Effect.WaitEnded(0, true, 0);
    while (result.isSatisfied() && (rest.hasNext() || !begun.isEmpty())) {
      if (rest.hasNext() && begun.size() < GOALS_AT_ONCE_MAX) {
        long id = lastId.incrementAndGet();
        results.put(id, new ArrayBlockingQueue<>(1));
        begun.add(id);
        result = new Effect.WaitEnded(id, inbox.submit(new Input.BeginWait(id, rest.next())), 0);
      } else {
        result = awaitEnd(begun.remove(), deadline);
      }
    }
    for (long id : begun) {
      results.remove(id);
      cancel(id);
    }
    return result;
  }

  private Effect.WaitEnded awaitEnd(long id, Deadline deadline) {
    BlockingQueue<Effect.WaitEnded> ended = Objects.requireNonNull(results.get(id));
    Effect.WaitEnded result;
    do {
      result = poll(ended, deadline.remainingNanos(POLL_INTERVAL.toNanos()));
    } while (result == null && !shouldStop(deadline));
    if (result == null && cancel(id)) {
      result = poll(ended, CANCEL_WAIT_MAX.toNanos());
    }
    results.remove(id);
    return result == null ? new Effect.WaitEnded(id, false, 0) : result;
  }

  /// Also works on an interrupted thread, which would otherwise leave the wait running.
  private boolean cancel(long id) {
    boolean wasInterrupted = Thread.interrupted();
    boolean isSubmitted = inbox.submit(new Input.CancelWait(id));
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    return isSubmitted;
  }

  private static Effect.@Nullable WaitEnded poll(
      BlockingQueue<Effect.WaitEnded> ended, long nanos) {
    try {
      return ended.poll(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  private boolean shouldStop(Deadline deadline) {
    return isClosed || deadline.hasPassed() || Thread.currentThread().isInterrupted();
  }

  private static WaitFailedException failure(Deadline deadline, String state) {
    boolean isTimeout = deadline.remainingNanos(1) <= 0;
    return new WaitFailedException(
        isTimeout,
        (isTimeout ? "timed out: " : "the wait was cancelled, or the node is stopping: ") + state);
  }

  /// Called on the event loop.
  void onEnded(Effect.WaitEnded ended) {
    BlockingQueue<Effect.WaitEnded> waiter = results.get(ended.id());
    if (waiter != null) {
      waiter.add(ended);
    }
  }

  /// Makes all waits fail soon.
  @Override
  public void close() {
    isClosed = true;
  }
}
