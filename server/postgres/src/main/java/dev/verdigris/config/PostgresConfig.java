package dev.verdigris.config;

import dev.verdigris.net.tls.KeyFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where programs can speak PostgreSQL's protocol.
///
/// @param listeners in the order of the file; empty if there are none
public record PostgresConfig(List<Listener> listeners) {
  public static final int CONNECTIONS_MAX = 100;
  public static final Duration IDLE_TRANSACTION = Duration.ofSeconds(30);
  public static final int MESSAGE_MAX_MIB = 64;

  /// What the only database of a node is called.
  public static final String DATABASE = "verdigris";

  private static final String ANY = "*";

  /// @param bindAddr port 0 takes a free one
  /// @param readonly whether nobody may write here, whatever their role
  /// @param trust whether nobody has to prove who they are; only on a loopback address
  /// @param databases names by which clients may ask for the database; [#serves]
  /// @param tls null if there is none
  /// @param connectionsMax how many clients there can be at once
  /// @param idleTransaction for how long a client may leave a transaction open without using it
  /// @param messageMaxBytes the greatest message that a client may send
  public record Listener(
      InetSocketAddress bindAddr,
      boolean readonly,
      boolean trust,
      List<String> databases,
      @Nullable Tls tls,
      int connectionsMax,
      Duration idleTransaction,
      int messageMaxBytes) {
    public Listener {
      databases = List.copyOf(databases);
    }

    /// Whether a client may ask for a database of this name.
    public boolean serves(String database) {
      return databases.contains(database) || databases.contains(ANY);
    }
  }

  /// @param own what clients see
  /// @param caFile the authority that signs clients' certificates; null if none are asked for
  /// @param crlFiles lists of those that it has revoked
  /// @param verifyClient whether each client must have one, and must use TLS
  public record Tls(
      KeyFiles own, @Nullable Path caFile, List<Path> crlFiles, boolean verifyClient) {
    public Tls {
      crlFiles = List.copyOf(crlFiles);
    }
  }

  public PostgresConfig {
    listeners = List.copyOf(listeners);
  }
}
