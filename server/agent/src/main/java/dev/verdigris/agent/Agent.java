package dev.verdigris.agent;

import dev.verdigris.config.Config;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.InvariantViolation;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.Health;
import dev.verdigris.store.Store;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/// The running node. Its parts are made from top to bottom and closed in reverse; made anew if it
/// must go on as a new actor.
public final class Agent implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Agent.class.getName());

  private final Config config;
  private final StopRequest stopRequest;
  private final Object lifecycle = new Object();
  private volatile NodeRuntime running; // written under `lifecycle`
  private boolean isClosed; // guarded by `lifecycle`

  private Agent(Config config, StopRequest stopRequest, NodeRuntime running) {
    this.config = config;
    this.stopRequest = stopRequest;
    this.running = running;
  }

  /// Starts a node and returns when it serves.
  ///
  /// @throws AgentException if it cannot start; nothing is left running
  public static Agent start(Config config) throws AgentException, InterruptedException {
    ReloadBindings.setLog(config.log());
    for (String oddity : config.warnings()) {
      LOG.log(Level.WARNING, "configuration: {0}", oddity);
    }
    var stopRequest = new StopRequest();
    return new Agent(config, stopRequest, NodeRuntime.start(config, config, stopRequest, true));
  }

  public ActorId actor() {
    return running.store().actor();
  }

  Store store() {
    return running.store();
  }

  /// Where peers reach us.
  public InetSocketAddress gossipAddress() {
    return running.gossipAddress();
  }

  /// Where the HTTP API is, with the real ports if 0 was asked for.
  public List<InetSocketAddress> apiAddresses() {
    return running.http().localAddresses();
  }

  /// Where clients of PostgreSQL can connect, as well.
  public List<InetSocketAddress> postgresAddresses() {
    return running.postgres().addresses();
  }

  /// Asks the threads that peers and clients depend on, and returns when all have answered.
  ///
  /// @return how the node is, one line for people
  public String condition() throws InterruptedException {
    NodeRuntime now = running;
    now.http().awaitTurn();
    ProtocolStats stats = now.loop().ask(NodeStateMachine::stats);
    if (stats == null) {
      return "beginning anew, or ending";
    }
    return switch (now.store().health()) {
      case Health.Well _ -> "serving; other nodes up: " + stats.swim().alive();
      case Health.Unwell(var since, var reason) -> "cannot write since " + since + ": " + reason;
    };
  }

  /// Where metrics are; null if nowhere.
  public @Nullable InetSocketAddress metricsAddress() {
    return running.observers().metricsAddress();
  }

  /// To be told of what has ended a thread that nobody looks after, as the process's handler of
  /// last resort is: a false invariant stops the node, anything else is logged.
  public void threadDied(Thread thread, Throwable cause) {
    if (cause instanceof InvariantViolation) {
      running.failure().is(cause);
    } else {
      LOG.log(Level.ERROR, "a thread died of a bug name=" + thread.getName(), cause);
    }
  }

  /// Why the node failed, for people; null if it has not.
  public @Nullable String failure() {
    return running.failure().reason();
  }

  /// Reads the configuration and the schema files again. The log says what became of them.
  public void reload() {
    running.reloading().all();
  }

  /// Says how to end the process, for operators who ask the node for that. Until then it refuses.
  public void whenToldToStop(Runnable process) {
    stopRequest.answeredBy(process);
  }

  /// Waits until the node fails; one that is closed never does. Meanwhile the node begins anew
  /// where only its actor has to end, which closes all connections.
  public void awaitFailure() throws InterruptedException {
    Failure failure;
    do {
      failure = running.failure();
      failure.await();
    } while (failure.isOnlyOfActor() && beginAnew());
  }

  /// @return whether the node runs
  private boolean beginAnew() throws InterruptedException {
    synchronized (lifecycle) {
      if (!isClosed) {
        running.parts().close();
        boolean inOrder = running.snapshots().putInPlace();
        try {
          running = NodeRuntime.start(config, running.reloading().config(), stopRequest, inOrder);
          return true;
        } catch (AgentException problem) {
          running
              .failure()
              .is(new AgentException("it cannot begin anew: " + problem.getMessage(), problem));
          return false;
        }
      }
    }
    new CountDownLatch(1).await();
    return false;
  }

  /// Leaves the cluster and closes everything.
  @Override
  public void close() {
    synchronized (lifecycle) {
      isClosed = true;
      running.parts().close();
      running.snapshots().discard();
    }
  }
}
