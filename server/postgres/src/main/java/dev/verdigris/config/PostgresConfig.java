package dev.verdigris.config;

import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.postgres.sql.command.Dialect;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The listeners for the PostgreSQL protocol.
///
/// @param listeners in file order; empty if there are none
public record PostgresConfig(List<Listener> listeners) {
  public static final int CONNECTIONS_MAX = 100;
  public static final Duration IDLE_TRANSACTION = Duration.ofSeconds(30);
  public static final int MESSAGE_MAX_MIB = 64;

  /// The name of a node's only database.
  public static final String DATABASE = "verdigris";

  private static final String ANY = "*";

  /// @param bindAddr port 0 selects a free port
  /// @param readonly whether writes are rejected, regardless of the user's role
  /// @param trust whether clients log in without a credential; allowed only on a loopback address
  /// @param databases the database names that clients may request; see [#serves]
  /// @param tls null if TLS is disabled
  /// @param connectionsMax the maximum number of authenticated sessions
  /// @param idleTransaction how long a client may leave an open transaction idle
  /// @param messageMaxBytes the largest message that a client may send
  /// @param dialect the dialect in which sessions start; null if it depends on `db.ddl`
  public record Listener(
      InetSocketAddress bindAddr,
      boolean readonly,
      boolean trust,
      List<String> databases,
      @Nullable Tls tls,
      int connectionsMax,
      Duration idleTransaction,
      int messageMaxBytes,
      @Nullable Dialect dialect) {
    public Listener {
      databases = List.copyOf(databases);
    }

    /// Creates a listener whose dialect depends on `db.ddl`.
    public Listener(
        InetSocketAddress bindAddr,
        boolean readonly,
        boolean trust,
        List<String> databases,
        @Nullable Tls tls,
        int connectionsMax,
        Duration idleTransaction,
        int messageMaxBytes) {
      this(
          bindAddr,
          readonly,
          trust,
          databases,
          tls,
          connectionsMax,
          idleTransaction,
          messageMaxBytes,
          null);
    }

    /// Returns whether a client may request a database with this name.
    public boolean serves(String database) {
      return databases.contains(database) || databases.contains(ANY);
    }
  }

  /// @param own the certificate and key presented to clients
  /// @param caFile the CA that signs client certificates; null if none are requested
  /// @param crlFiles that CA's certificate revocation lists
  /// @param verifyClient whether every client must use TLS and present a certificate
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
