package dev.verdigris.postgres;

import dev.verdigris.access.Identities;
import dev.verdigris.component.sockets.AddressSet;
import dev.verdigris.component.sockets.SocketBinder;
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
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/// The server for PostgreSQL's wire protocol. Thread-safe.
public final class PostgresServer implements AutoCloseable {
  private final BackendRegistry backends;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final List<AddressSet> addresses = new ArrayList<>();

  /// The settings of the last reload, for listeners whose addresses appear later. Guarded by this.
  private List<ListenerConfig> reloaded = List.of();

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
      SessionListener sessionListener,
      SocketBinder sockets)
      throws IOException {
    store.prepareWriter(writer -> {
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
            sockets.pauses(),
            spillDirectory,
            Instant.now());
    var backends = new BackendRegistry(identities);
    var server = new PostgresServer(backends);
    try {
      for (ListenerConfig config : configs) {
        server.addresses.add(
            sockets.listen(
                "the PostgreSQL protocol",
                List.of(config.bindAddr()),
                _ -> server.open(config, services)));
      }
      return server;
    } catch (Throwable e) {
      server.close();
      throw e;
    }
  }

  private synchronized AddressSet.Open open(ListenerConfig initial, Services services)
      throws IOException {
    Listener listener =
        Listener.open(reloadedFor(initial.bindAddr()).orElse(initial), services, backends);
    listeners.add(listener);
    return new AddressSet.Open(listener.address(), listener::stopAccepting);
  }

  /// Applies new listener settings to future connections. The addresses do not change.
  public synchronized void reconfigure(List<ListenerConfig> configs) {
    reloaded = List.copyOf(configs);
    for (Listener listener : listeners) {
      reloadedFor(listener.configuredAddress()).ifPresent(listener::reconfigure);
    }
  }

  private Optional<ListenerConfig> reloadedFor(InetSocketAddress address) {
    return reloaded.stream().filter(next -> next.bindAddr().equals(address)).findFirst();
  }

  /// Returns the bound addresses, in the order of their configurations.
  public List<InetSocketAddress> addresses() {
    return addresses.stream().flatMap(each -> each.bound().stream()).toList();
  }

  /// Returns the number of client connections, authenticated or not.
  int connections() {
    return listeners.stream().mapToInt(Listener::connections).sum();
  }

  /// Stops accepting connections and terminates the open sessions with an error message.
  @Override
  public void close() {
    addresses.forEach(AddressSet::close);
    backends.close();
    listeners.forEach(Listener::close);
  }
}
