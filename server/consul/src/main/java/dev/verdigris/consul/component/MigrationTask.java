package dev.verdigris.consul.component;

import dev.verdigris.client.Statement;
import dev.verdigris.component.Component;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.CatalogPublisher;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.LocalView.Requirement;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a node does for a move besides mirroring, on a virtual thread of its own: it publishes the moved
/// hosts in Consul or, once it has moved itself, deletes its mirrored rows.
final class MigrationTask implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(MigrationTask.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private interface Step {
    /// Returns whether the task is complete.
    boolean run() throws IOException;
  }

  private final NodeContext node;
  private final String action;
  private final Requirement requirement;
  private final Step step;
  private final Thread thread;
  private volatile @Nullable NodeProblem problem;
  private volatile boolean isClosed;

  private MigrationTask(NodeContext node, String action, Requirement requirement, Step step) {
    this.node = node;
    this.action = action;
    this.requirement = requirement;
    this.step = step;
    this.thread = Thread.ofVirtual().name("consul-migration").unstarted(this::run);
  }

  /// Returns the task that a configuration needs, which is not started yet, or null.
  static @Nullable MigrationTask of(NodeContext node, ConsulConfig config)
      throws IOException, TlsException {
    var rows = new ConsulRows(node.store());
    String name = ConsulSetup.node(config);
    return switch (config.migration()) {
      case NONE, MIRROR -> null;
      case PUBLISH -> {
        var publisher = new CatalogPublisher(ConsulSetup.client(config), rows, name);
        yield new MigrationTask(
            node,
            "publish the moved hosts in Consul",
            // With an outdated view, the node lets its lease expire, so that another one takes
            // over.
            Requirement.CURRENT,
            () -> {
              publisher.publish();
              return false;
            });
      }
      case MOVED ->
          new MigrationTask(
              node,
              "delete the mirrored rows",
              Requirement.CAUGHT_UP,
              () -> {
                rows.transact(
                    Stream.of("consul_services", "consul_checks")
                        .map(table ->
                            Statement.of(
                                "DELETE FROM " + table + " WHERE node = ? AND source IS NULL",
                                name))
                        .toList());
                return true;
              });
    };
  }

  void start() {
    thread.start();
  }

  @Nullable NodeProblem problem() {
    return problem;
  }

  private void run() {
    try {
      node.catchUp().awaitReady();
      while (!isClosed && !(node.view().meets(requirement) && attempt())) {
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean attempt() {
    try {
      boolean isComplete = step.run();
      problem = null;
      return isComplete;
    } catch (IOException failure) {
      NodeProblem before = problem;
      String message = "cannot " + action + ": " + FailureReason.of(failure);
      if (before == null && !isClosed) {
        LOG.log(
            Level.WARNING, "a step of the move from Consul failed, will retry reason={0}", message);
      }
      problem =
          new NodeProblem(
              ProblemCode.CONSUL_FAILING, before == null ? Instant.now() : before.since(), message);
      return false;
    }
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
