package dev.verdigris.consul.component;

import dev.verdigris.config.Config;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.store.Store;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Has services and checks taken from the Consul that the configuration in force names, if it does.
/// Without one nothing of it is loaded. Any thread.
final class ConsulComponent implements AutoCloseable {
  private final Store store;
  private @Nullable ConsulSync sync; // guarded by this, as the next
  private @Nullable Thread thread;

  private ConsulComponent(Store store) {
    this.store = store;
  }

  static ConsulComponent of(Config config, Store store) throws IOException, TlsException {
    var consul = new ConsulComponent(store);
    consul.begin(config.get(ConsulConfig.class));
    return consul;
  }

  /// Goes on with another, or with none. If that cannot be, with the former.
  synchronized void use(ConsulConfig next) throws ReloadFailedException {
    try {
      begin(next);
    } catch (IOException | TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "services and checks are taken from Consul as before: " + problem.getMessage(), problem);
    }
  }

  private synchronized void begin(ConsulConfig config) throws IOException, TlsException {
    ConsulSync next = config.isWanted() ? ConsulSetup.sync(config, new ConsulRows(store)) : null;
    close();
    if (next != null) {
      sync = next;
      thread = Thread.ofVirtual().name("consul").start(next::run);
    }
  }

  @Override
  public synchronized void close() {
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
