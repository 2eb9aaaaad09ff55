package dev.verdigris.consul.component;

import dev.verdigris.component.Component;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies services and checks from the configured Consul agent into tables. Without a `[consul]`
/// section, no Consul class is loaded.
final class ConsulComponent implements Component<ConsulConfig> {
  private final NodeContext node;
  private final ConsulConfig initial;
  private volatile @Nullable ConsulSync sync; // written under the lock
  private volatile @Nullable MigrationTask migration; // written under the lock
  private @Nullable Thread thread; // guarded by this

  private @Nullable OwnRowsListener listener; // guarded by this

  ConsulComponent(NodeContext node, ConsulConfig initial) {
    this.node = node;
    this.initial = initial;
    node.problems().addSource(this::problems);
  }

  private List<NodeProblem> problems() {
    MigrationTask task = migration;
    NodeProblem ofMigration = task == null ? null : task.problem();
    if (ofMigration != null) {
      return List.of(ofMigration);
    }
    ConsulSync current = sync;
    ConsulSync.Failure failure = current == null ? null : current.failure();
    return failure == null
        ? List.of()
        : List.of(
            new NodeProblem(
                ProblemCode.CONSUL_FAILING,
                failure.since(),
                "cannot mirror Consul: " + failure.reason()));
  }

  @Override
  public void start() throws IOException, TlsException {
    replaceSync(initial);
  }

  @Override
  public void reload(ConsulConfig config) throws ReloadFailedException {
    try {
      replaceSync(config);
    } catch (IOException | TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "cannot apply [consul], the previous settings remain in effect: "
              + FailureReason.of(problem),
          problem);
    }
  }

  /// Creates the new sync first, so that the previous one continues if that fails.
  private synchronized void replaceSync(ConsulConfig config) throws IOException, TlsException {
    MigrationTask task =
        config.migration() == ConsulConfig.Migration.NONE ? null : MigrationTask.of(node, config);
    boolean mirrors = config.isWanted() && config.migration() != ConsulConfig.Migration.MOVED;
    ConsulSync next = mirrors ? ConsulSetup.inProcess(config, node.store()) : null;
    stop();
    if (task != null) {
      migration = task;
      task.start();
    }
    if (next != null) {
      sync = next;
      if (listener == null) {
        listener = new OwnRowsListener();
        node.addMergeListener(listener);
      }
      listener.setSync(next);
      thread = Thread.ofVirtual().name("consul").start(() -> runWhenReady(next));
    }
  }

  /// Rows that are written before this host's earlier rows have arrived could lose against them.
  private void runWhenReady(ConsulSync started) {
    try {
      node.catchUp().awaitReady();
      started.run();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized void stop() {
    MigrationTask task = migration;
    if (task != null) {
      task.close();
      migration = null;
    }
    if (thread == null || sync == null) {
      return;
    }
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (listener != null) {
      listener.setSync(null);
    }
    sync.close();
    thread = null;
    sync = null;
  }
}
