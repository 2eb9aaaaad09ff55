package dev.verdigris.consul.component;

import dev.verdigris.component.Component;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.store.ClientSql;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Copies services and checks from the configured Consul agent into tables. Without a `[consul]`
/// section, no Consul class is loaded.
final class ConsulComponent implements Component<ConsulConfig> {
  private final ClientSql store;
  private final ConsulConfig initial;
  private @Nullable ConsulSync sync; // guarded by this
  private @Nullable Thread thread; // guarded by this

  ConsulComponent(ClientSql store, ConsulConfig initial) {
    this.store = store;
    this.initial = initial;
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
          "cannot apply [consul], the previous settings remain in effect: " + problem.getMessage(),
          problem);
    }
  }

  /// Creates the new sync first, so that the previous one continues if that fails.
  private synchronized void replaceSync(ConsulConfig config) throws IOException, TlsException {
    ConsulSync next = config.isWanted() ? ConsulSetup.inProcess(config, store) : null;
    stop();
    if (next != null) {
      sync = next;
      thread = Thread.ofVirtual().name("consul").start(next::run);
    }
  }

  @Override
  public synchronized void stop() {
    if (thread == null || sync == null) {
      return;
    }
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    sync.close();
    thread = null;
    sync = null;
  }
}
