package dev.verdigris.postgres.component;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves the PostgreSQL protocol. Without a configured listener, none of its classes are loaded.
final class PostgresComponent implements Component<PostgresConfig> {
  private final ComponentContext context;
  private final PostgresConfig config;
  private volatile @Nullable PostgresListeners listeners;

  PostgresComponent(ComponentContext context, PostgresConfig config) {
    this.context = context;
    this.config = config;
  }

  @Override
  public void start() throws IOException, TlsException {
    if (!config.listeners().isEmpty()) {
      listeners = PostgresListeners.start(config, context);
    }
  }

  /// Applies new rules to the existing listeners. Adding or removing a listener requires a restart.
  @Override
  public void reload(PostgresConfig next) throws ReloadFailedException {
    PostgresListeners started = listeners;
    if (started != null) {
      started.reconfigure(next);
    }
  }

  @Override
  public void stop() {
    PostgresListeners started = listeners;
    if (started != null) {
      started.close();
    }
  }

  @Override
  public List<InetSocketAddress> addresses() {
    PostgresListeners started = listeners;
    return started == null ? List.of() : started.addresses();
  }
}
