package dev.verdigris.postgres;

import dev.verdigris.access.Identities;
import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.Role;
import dev.verdigris.access.User;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.startup.ListenerConfig;
import dev.verdigris.postgres.transaction.SessionListener;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// A database with PostgreSQL listeners, in its own temporary directory.
final class PostgresNode implements AutoCloseable {
  static final String PASSWORD = "secret";
  static final String DATABASE = "verdigris";

  private static final int PASSWORD_ITERATIONS = 16; // more would only slow the tests down
  private static final int MESSAGE_BYTES_MAX = 32 << 20;
  private static final Duration LONG_IDLE_TIMEOUT = Duration.ofSeconds(30);

  /// The connection limit of each listener.
  static final int CONNECTIONS_MAX = 10;

  private final Path directory;
  private final Store store;
  private final Identities identities =
      new Identities(Arrays.stream(Role.values()).map(PostgresNode::user).toList());
  private final PostgresServer server;

  /// @param schema the statements that create the tables
  PostgresNode(String... schema) {
    try {
      directory = Files.createTempDirectory("verdigris-postgres");
      var config =
          TestStores.config(
              directory.resolve("db"),
              new ActorId(0, 1),
              StoreConfig.READERS_DEFAULT,
              StoreConfig.WAL_THRESHOLD_BYTES_MIN);
      store = TestStores.open(config, TestStores.systemClock(), List.of(schema));
      List<ListenerConfig> listeners =
          List.of(
              listener(false, true, LONG_IDLE_TIMEOUT),
              listener(true, true, LONG_IDLE_TIMEOUT),
              listener(false, false, LONG_IDLE_TIMEOUT),
              listener(false, true, Duration.ofMillis(100)));
      server =
          PostgresServer.start(
              listeners,
              store,
              new Positions(store, new Inbox()),
              identities,
              directory.resolve("spill"),
              SessionListener.NONE,
              SocketBinder.withoutStore());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Creates a user with the given role. The user name is the role name in lowercase.
  private static User user(Role role) {
    return new User(
        role.name().toLowerCase(Locale.ROOT),
        role,
        List.of(PasswordHash.of(PASSWORD, new byte[PasswordHash.SALT_BYTES], PASSWORD_ITERATIONS)),
        List.of(),
        List.of());
  }

  private static ListenerConfig listener(
      boolean isReadOnly, boolean usesTrustAuth, Duration idleMax) {
    return new ListenerConfig(
        new InetSocketAddress("127.0.0.1", 0),
        isReadOnly,
        usesTrustAuth,
        DATABASE::equals,
        null,
        CONNECTIONS_MAX,
        idleMax,
        MESSAGE_BYTES_MAX,
        () -> Dialect.SQLITE);
  }

  Store store() {
    return store;
  }

  Identities identities() {
    return identities;
  }

  PostgresServer server() {
    return server;
  }

  /// Returns the port that requires no password.
  int port() {
    return server.addresses().getFirst().getPort();
  }

  /// Returns the port that rejects writes.
  int readOnlyPort() {
    return server.addresses().get(1).getPort();
  }

  /// Returns the port that requires [#PASSWORD].
  int passwordPort() {
    return server.addresses().get(2).getPort();
  }

  /// Returns the port with a very short idle transaction timeout.
  int shortIdleTimeoutPort() {
    return server.addresses().get(3).getPort();
  }

  @Override
  public void close() {
    server.close();
    store.close();
    TestStores.deleteDirectory(directory);
  }
}
