package dev.verdigris.postgres;

import dev.verdigris.access.Identities;
import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.functions.Functions;
import dev.verdigris.store.ClientSql;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Where clients of PostgreSQL connect. See `docs/postgres.md`.
///
/// Safe for any thread.
public final class PostgresServer implements AutoCloseable {
  private final BackendRegistry desks;
  private final List<Listener> listeners = new ArrayList<>();

  private PostgresServer(BackendRegistry desks) {
    this.desks = desks;
  }

  /// Listens at all addresses, and answers from `store`, which outlives the server.
  ///
  /// @param spillFolder for what clients send and the memory has no room for; made if it is
  ///     missing
  /// @throws IOException if an address cannot be had
  public static PostgresServer start(
      List<ListenerConfig> configs,
      ClientSql store,
      Identities identities,
      Path spillFolder,
      SessionListener told)
      throws IOException {
    store.prepareWriter(
        writer -> {
          Functions.register(writer);
          InsertedKeys.registerAtWriter(writer);
        });
    var services =
        new Services(
            store,
            identities,
            told,
            new Catalogs(),
            new AdvisoryLocks(),
            spillFolder,
            Instant.now());
    var desks = new BackendRegistry(identities);
    var server = new PostgresServer(desks);
    try {
      for (ListenerConfig config : configs) {
        server.listeners.add(Listener.open(config, services, desks));
      }
      return server;
    } catch (Throwable e) {
      server.close();
      throw e;
    }
  }

  /// Has clients that connect from now on follow these rules. Addresses stay as they are.
  public void use(List<ListenerConfig> configs) {
    for (Listener listener : listeners) {
      configs.stream()
          .filter(next -> next.bindAddr().equals(listener.boundTo()))
          .findFirst()
          .ifPresent(listener::use);
    }
  }

  /// In the order of their configurations.
  public List<InetSocketAddress> addresses() {
    return listeners.stream().map(Listener::address).toList();
  }

  /// Connections of clients, whether they have logged in or not.
  int connections() {
    return listeners.stream().mapToInt(Listener::connections).sum();
  }

  /// Takes no more clients, and tells those there are.
  @Override
  public void close() {
    listeners.forEach(Listener::stopAccepting);
    desks.close();
    listeners.forEach(Listener::close);
  }
}
