package dev.verdigris.node;

import dev.verdigris.node.VerdigrisException.Code;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.NodeHooks;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.store.Deadline;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Hides restarts as a new actor from the application. An operation runs on the current actor; a
/// restart waits for the running operations, and new operations wait for the next actor.
/// Thread-safe.
final class ActorGate implements NodeHooks {
  /// How often a waiting operation checks whether the restart has failed.
  private static final long FAILURE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// An operation on one actor, which is not closed until the operation returns.
  interface Operation<T extends @Nullable Object> {
    T run(NodeContext actor, Deadline deadline) throws InterruptedException;
  }

  private final Duration timeout;
  private final ScopedValue<Boolean> inCallback = ScopedValue.newInstance();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private volatile @Nullable NodeSupervisor supervisor;
  private volatile @Nullable NodeContext actor; // written under `lock`; null during a restart
  private volatile boolean closed;
  private int runningOperations; // guarded by `lock`

  ActorGate(Duration timeout) {
    this.timeout = timeout;
  }

  void startNode(NodeSettings settings) throws NodeException, InterruptedException {
    supervisor = NodeSupervisor.start(settings, this);
  }

  NodeSupervisor supervisor() {
    return Objects.requireNonNull(supervisor);
  }

  boolean hasActor() {
    return actor != null;
  }

  boolean isClosed() {
    return closed;
  }

  Deadline newDeadline() {
    return Deadline.after(timeout).orWhen(this::isClosed);
  }

  /// Runs `operation` on the current actor, after waiting for a restart that is in progress.
  <T extends @Nullable Object> T call(Operation<T> operation) {
    requireOutsideCallback();
    Deadline deadline = newDeadline();
    try {
      NodeContext current = enter(deadline);
      try {
        return operation.run(current, deadline);
      } finally {
        leave();
      }
    } catch (InterruptedException interrupt) {
      throw Failures.interrupted(interrupt);
    } catch (RuntimeException failure) {
      RuntimeException translated = Failures.translate(failure, null);
      boolean cancelledByClose =
          closed && translated instanceof VerdigrisException e && e.code() == Code.TIMEOUT;
      throw cancelledByClose ? Failures.closed() : translated;
    }
  }

  /// Runs a callback of the application. It occupies the writer or a reader, so a call back into
  /// the node could wait for itself, and is rejected.
  <T extends @Nullable Object> T runCallback(Supplier<T> callback) {
    return ScopedValue.where(inCallback, true).call(callback::get);
  }

  void requireNotFailed() {
    String failure = supervisor().failure();
    if (failure != null) {
      throw new VerdigrisException(Code.UNAVAILABLE, "the node has failed: " + failure, null);
    }
  }

  /// Cancels the running operations and closes the node.
  void close() {
    requireOutsideCallback();
    closed = true;
    supervisor().close();
  }

  @Override
  public void start(NodeContext started, ShutdownStack resources) {
    lock.lock();
    try {
      actor = started;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    resources.add("application calls in progress", this::drain);
  }

  /// Keeps a port that the operating system chose, because other nodes may bootstrap from it.
  @Override
  public NodeSettings settingsForRestart(NodeSettings initial) {
    GossipSettings gossip = initial.gossip();
    GossipSettings.Endpoints addresses = gossip.addresses();
    NodeSupervisor running = supervisor;
    if (running == null || addresses.external() != null) {
      return initial;
    }
    var bind =
        new InetSocketAddress(
            addresses.bind().getAddress(), running.current().gossipAddress().getPort());
    var samePort =
        new GossipSettings(
            new GossipSettings.Endpoints(bind, null, addresses.client()),
            gossip.bootstrap(),
            gossip.tls(),
            gossip.memberId(),
            gossip.broadcast(),
            gossip.link(),
            gossip.catchUpTimeout(),
            gossip.batchDelay());
    return new NodeSettings(initial.storage(), initial.schema(), samePort, initial.tombstoneGc());
  }

  private void requireOutsideCallback() {
    if (inCallback.isBound()) {
      throw new IllegalStateException(
          "a callback must not call its node; inside a transaction, use the Transaction's methods");
    }
  }

  private NodeContext enter(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      while (true) {
        if (closed) {
          throw Failures.closed();
        }
        requireNotFailed();
        NodeContext current = actor;
        if (current != null) {
          runningOperations++;
          return current;
        }
        if (deadline.hasPassed()) {
          throw new VerdigrisException(
              Code.TIMEOUT,
              "the node did not finish its restart within " + timeout.toMillis() + " ms",
              null);
        }
        var _ = changed.awaitNanos(deadline.remainingNanos(FAILURE_CHECK_NANOS));
      }
    } finally {
      lock.unlock();
    }
  }

  private void leave() {
    lock.lock();
    try {
      if (--runningOperations == 0) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Stops admitting operations, and waits for the running ones for at most their timeout.
  private void drain() throws InterruptedException {
    lock.lock();
    try {
      actor = null;
      long remainingNanos = timeout.toNanos();
      while (runningOperations > 0 && remainingNanos > 0) {
        remainingNanos = changed.awaitNanos(remainingNanos);
      }
    } finally {
      lock.unlock();
    }
  }
}
