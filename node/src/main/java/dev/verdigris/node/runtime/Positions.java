package dev.verdigris.node.runtime;

import dev.verdigris.model.Position;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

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
      if (!await(new WaitGoal.Applied(unknown), deadline).isSatisfied()) {
        throw failure(
            deadline,
            "this node has not received the write of a position token; retry, or use the node that"
                + " returned the token");
      }
      while (store.hasParkedVersion(unknown)) {
        if (shouldStop(deadline)) {
          throw failure(
              deadline,
              "this node has received the write of a position token, but its schema cannot hold"
                  + " that write yet; see `verdigris doctor`");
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

  /// Blocks until other nodes have committed the writes at `position`.
  ///
  /// @param replicas their number, or [#ALL_LIVE]
  /// @throws WaitFailedException if that has not happened by the deadline. The writes remain
  ///     committed, and continue to replicate
  public void awaitReplicated(Position position, int replicas, Deadline deadline) {
    if (replicas == 0) {
      return;
    }
    String committed = "the write is committed on this node and continues to replicate, but ";
    acquirePermit(committed);
    try {
      Effect.WaitEnded result = await(new WaitGoal.Replicated(position, replicas), deadline);
      if (!result.isSatisfied()) {
        throw failure(
            deadline,
            committed
                + "only "
                + result.replicas()
                + " of "
                + (replicas == ALL_LIVE ? "the live" : String.valueOf(replicas))
                + " other nodes have confirmed it; check `verdigris cluster members`. Nodes that"
                + " run 0.1.0 never confirm");
      }
    } finally {
      permits.release();
    }
  }

  /// Syncs with a few reachable peers now, and blocks until their changes are applied.
  ///
  /// @return false if that has not happened by the deadline
  public boolean awaitSync(Deadline deadline) {
    acquirePermit("");
    try {
      return await(new WaitGoal.Synced(), deadline).isSatisfied();
    } finally {
      permits.release();
    }
  }

  private void acquirePermit(String messagePrefix) {
    if (!permits.tryAcquire()) {
      throw new WaitFailedException(
          false, messagePrefix + WAITS_MAX + " requests are already waiting for replication");
    }
  }

  private Effect.WaitEnded await(WaitGoal goal, Deadline deadline) {
    long id = lastId.incrementAndGet();
    var ended = new ArrayBlockingQueue<Effect.WaitEnded>(1);
    results.put(id, ended);
    Effect.WaitEnded result = null;
    boolean isInterrupted = false;
    try {
      if (submit(new Input.BeginWait(id, goal))) {
        do {
          result =
              ended.poll(deadline.remainingNanos(POLL_INTERVAL.toNanos()), TimeUnit.NANOSECONDS);
        } while (result == null && !shouldStop(deadline));
      }
    } catch (InterruptedException _) {
      isInterrupted = true;
    }
    try {
      if (result == null && submit(new Input.CancelWait(id))) {
        result = ended.poll(CANCEL_WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      isInterrupted = true;
    }
    results.remove(id);
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return result == null ? new Effect.WaitEnded(id, false, 0) : result;
  }

  private boolean submit(Input input) throws InterruptedException {
    return inbox.put(new Inbox.Item.ForNode(input));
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
