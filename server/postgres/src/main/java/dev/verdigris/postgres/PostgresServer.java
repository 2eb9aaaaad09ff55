package dev.verdigris.postgres;

import dev.verdigris.access.Identities;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.postgres.backend.BackendRegistry;
import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.functions.Functions;
import dev.verdigris.postgres.session.AdvisoryLocks;
import dev.verdigris.postgres.session.Services;
import dev.verdigris.postgres.startup.ListenerConfig;
import dev.verdigris.postgres.transaction.ConstraintErrors;
import dev.verdigris.postgres.transaction.InsertedKeys;
import dev.verdigris.postgres.transaction.LockingStep;
import dev.verdigris.postgres.transaction.RowLocks;
import dev.verdigris.postgres.transaction.SessionListener;
import dev.verdigris.store.ClientSql;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The server for PostgreSQL's wire protocol. Thread-safe.
public final class PostgresServer implements AutoCloseable {
  private final BackendRegistry backends;
  private final List<Listener> listeners = new ArrayList<>();

  private PostgresServer(BackendRegistry backends) {
    this.backends = backends;
  }

  /// Listens on all configured addresses and serves clients from `store`, which must outlive the
  /// server.
  ///
  /// @param spillDirectory where `COPY` data that does not fit in memory is buffered; created if
  ///     missing
  /// @throws IOException if an address cannot be bound
  public static PostgresServer start(
      List<ListenerConfig> configs,
      ClientSql store,
      Positions positions,
      Identities identities,
      Path spillDirectory,
      SessionListener sessionListener)
      throws IOException {
    store.prepareWriter(
        writer -> {
          Functions.register(writer, store.statements());
          InsertedKeys.registerOnWriter(writer);
          LockingStep.register(writer);
          ConstraintErrors.register(writer);
        });
    var services =
        new Services(
            store,
            positions,
            identities,
            sessionListener,
            new Catalogs(),
            new AdvisoryLocks(),
            new RowLocks(),
            spillDirectory,
            Instant.now());
    var backends = new BackendRegistry(identities);
    var server = new PostgresServer(backends);
    try {
      for (ListenerConfig config : configs) {
        server.listeners.add(Listener.open(config, services, backends));
      }
      return server;
    } catch (Throwable e) {
      server.close();
      throw e;
    }
  }

  /// Applies new listener settings to future connections. The addresses do not change.
  public void reconfigure(List<ListenerConfig> configs) {
    for (Listener listener : listeners) {
      configs.stream()
          .filter(next -> next.bindAddr().equals(listener.configuredAddress()))
          .findFirst()
          .ifPresent(listener::reconfigure);
    }
  }

  /// Returns the bound addresses, in the order of their configurations.
  public List<InetSocketAddress> addresses() {
    return listeners.stream().map(Listener::address).toList();
  }

  /// Returns the number of client connections, authenticated or not.
  int connections() {
    return listeners.stream().mapToInt(Listener::connections).sum();
  }

  /// Stops accepting connections and terminates the open sessions with an error message.
  @Override
  public void close() {
    listeners.forEach(Listener::stopAccepting);
    backends.close();
    listeners.forEach(Listener::close);
  }
}
