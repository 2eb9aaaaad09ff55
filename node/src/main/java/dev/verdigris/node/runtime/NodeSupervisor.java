package dev.verdigris.node.runtime;

import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.sqlite.SqliteException;
import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/// Runs a node, one actor at a time.
///
/// A node must restart as a new actor after it has received a snapshot, and when its database turns out
/// to be an old copy. A
/// supervisor thread then closes the current actor, together with everything that the [NodeHooks]
/// have started, and starts the next one. All methods are thread-safe.
public final class NodeSupervisor implements AutoCloseable {
  private static final long DISK_RETRY_MILLIS = 1_000;
  private static final System.Logger LOG = System.getLogger(NodeSupervisor.class.getName());

  private final NodeSettings settings;
  private final NodeHooks hooks;
  private final CountDownLatch failed = new CountDownLatch(1);
  private final Object lifecycle = new Object();
  private volatile ActorRuntime current; // written while holding `lifecycle`
  private boolean closed; // guarded by `lifecycle`

  private NodeSupervisor(NodeSettings settings, NodeHooks hooks, ActorRuntime first) {
    this.settings = settings;
    this.hooks = hooks;
    this.current = first;
  }

  /// Starts a node and returns when the hooks have run.
  ///
  /// @throws NodeException if the node cannot start; nothing is left running
  public static NodeSupervisor start(NodeSettings settings, NodeHooks hooks)
      throws NodeException, InterruptedException {
    var supervisor = new NodeSupervisor(settings, hooks, ActorRuntime.start(settings, hooks, true));
    // The store's threads inherit the daemon flag from the thread that starts the actor, so the
    // supervisor thread inherits it too.
    Thread.ofPlatform().name("supervisor").start(supervisor::supervise);
    return supervisor;
  }

  /// Returns the current actor. During a restart, this is the previous actor, which is closed.
  public NodeContext current() {
    return current;
  }

  /// Marks the node as failed, which releases [#awaitFailure]. The caller must still close it.
  public void fail(Throwable cause) {
    current.termination().fail(cause);
  }

  /// Returns why the node has failed, as a message for the operator, or null if it has not.
  public @Nullable String failure() {
    return current.termination().failureMessage();
  }

  /// Waits until the node fails. Closing a node is not a failure and does not end the wait.
  public void awaitFailure() throws InterruptedException {
    failed.await();
  }

  private void supervise() {
    try {
      do {
        current.termination().await();
      } while (failure() == null && restartAsNewActor());
    } catch (NodeException problem) {
      fail(
          new NodeException(
              "cannot restart as a new actor: " + FailureReason.of(problem), problem));
    } catch (Throwable bug) { // nothing else would report it: this is the root of the thread
      fail(bug);
    }
    if (failure() != null) {
      failed.countDown();
    }
  }

  /// Returns false if the node has been closed.
  private boolean restartAsNewActor() throws NodeException, InterruptedException {
    synchronized (lifecycle) {
      if (closed) {
        return false;
      }
      current.close();
      // If a snapshot could not be installed, the next one would fail for the same reason.
      boolean acceptsSnapshots = current.snapshotReceiver().install();
      return startWhenDiskIsWritable(acceptsSnapshots);
    }
  }

  /// Starts the next actor. If the disk is full or failing, retries until it recovers, as a running
  /// node does.
  ///
  /// @return false if the node was closed meanwhile
  private boolean startWhenDiskIsWritable(boolean acceptsSnapshots)
      throws NodeException, InterruptedException {
    boolean isLogged = false;
    while (!closed) {
      try {
        current = ActorRuntime.start(hooks.settingsForRestart(settings), hooks, acceptsSnapshots);
        return true;
      } catch (NodeException problem) {
        if (!isDiskError(problem)) {
          throw problem;
        }
        if (!isLogged) {
          isLogged = true;
          LOG.log(
              Level.ERROR,
              "cannot restart as a new actor; the node is unavailable until the disk accepts writes"
                  + " reason={0}",
              problem.getMessage());
        }
        lifecycle.wait(DISK_RETRY_MILLIS);
      }
    }
    return false;
  }

  private static boolean isDiskError(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof SqliteException sqlite && sqlite.isDiskError()
            || isDiskError(failure.getCause()));
  }

  /// Hands the local writes to a peer, leaves the cluster and closes everything. Waits for a restart that is in progress.
  @Override
  public void close() {
    synchronized (lifecycle) {
      closed = true;
      current.stop();
      current.snapshotReceiver().discard();
      current.termination().requestActorEnd(); // lets the supervisor thread exit
    }
  }
}
