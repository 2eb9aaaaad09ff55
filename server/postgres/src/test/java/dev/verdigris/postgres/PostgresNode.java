package dev.verdigris.postgres;

import dev.verdigris.access.Identities;
import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.Role;
import dev.verdigris.access.User;
import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// A database that clients of PostgreSQL can use, in a folder of its own.
final class PostgresNode implements AutoCloseable {
  static final String PASSWORD = "secret";
  static final String DATABASE = "verdigris";

  private static final int PASSWORD_ITERATIONS = 16; // more would only take time
  private static final int MESSAGE_BYTES_MAX = 32 << 20;
  private static final Duration PATIENT = Duration.ofSeconds(30);

  /// At each listener.
  static final int CONNECTIONS_MAX = 10;

  private final Path folder;
  private final Store store;
  private final Identities identities =
      new Identities(Arrays.stream(Role.values()).map(PostgresNode::user).toList());
  private final PostgresServer server;

  /// @param schema statements that make tables
  PostgresNode(String... schema) {
    try {
      folder = Files.createTempDirectory("verdigris-postgres");
      var clock = new HybridClock(() -> System.currentTimeMillis() / 1000 << 32);
      store =
          Store.open(
              new StoreConfig(
                  ReplicaConfig.file(folder.resolve("db"), new ActorId(0, 1)),
                  StoreConfig.READERS_DEFAULT,
                  StoreConfig.LOCAL_JOBS_MAX_DEFAULT,
                  StoreConfig.WAL_THRESHOLD_BYTES_MIN),
              clock,
              _ -> {});
      store.applySchema(Deadline.NONE, List.of(schema));
      List<ListenerConfig> listeners =
          List.of(
              listener(false, true, PATIENT),
              listener(true, true, PATIENT),
              listener(false, false, PATIENT),
              listener(false, true, Duration.ofMillis(100)));
      server =
          PostgresServer.start(
              listeners, store, identities, folder.resolve("spill"), SessionListener.NONE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The user who may do just that is called like the role, in small letters.
  private static User user(Role role) {
    return new User(
        role.name().toLowerCase(Locale.ROOT),
        role,
        List.of(PasswordHash.of(PASSWORD, new byte[PasswordHash.SALT_BYTES], PASSWORD_ITERATIONS)),
        List.of(),
        List.of());
  }

  private static ListenerConfig listener(boolean isReadOnly, boolean trusts, Duration idleMax) {
    return new ListenerConfig(
        new InetSocketAddress("127.0.0.1", 0),
        isReadOnly,
        trusts,
        DATABASE::equals,
        null,
        CONNECTIONS_MAX,
        idleMax,
        MESSAGE_BYTES_MAX);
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

  /// Where nobody is asked for a password.
  int port() {
    return server.addresses().getFirst().getPort();
  }

  /// Where nobody may write.
  int readOnlyPort() {
    return server.addresses().get(1).getPort();
  }

  /// Where [#PASSWORD] is asked for.
  int passwordPort() {
    return server.addresses().get(2).getPort();
  }

  /// Where transactions that are idle end at once.
  int impatientPort() {
    return server.addresses().get(3).getPort();
  }

  @Override
  public void close() {
    server.close();
    store.close();
    try (var files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
