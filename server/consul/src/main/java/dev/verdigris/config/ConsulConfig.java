package dev.verdigris.config;

import dev.verdigris.net.tls.KeyFiles;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings for the Consul agent whose services and checks are copied into tables.
///
/// @param isWanted whether the configuration has a `[consul]` section
/// @param address `HOST:PORT`, or `unix://` followed by a socket path
/// @param tls the TLS settings; null for plain HTTP
/// @param token the ACL token; null for Consul's default, as for `namespace`, `partition` and
///     `datacenter`
/// @param node the value of the `node` column; null for the host name
/// @param services the names of the services to copy; empty for all
/// @param tags a service must have one of these tags; empty for no tag filter
/// @param basicAuth `USER:PASSWORD` for a proxy in front of the agent; null for none
public record ConsulConfig(
    boolean isWanted,
    String address,
    @Nullable Tls tls,
    @Nullable String token,
    @Nullable String namespace,
    @Nullable String partition,
    @Nullable String datacenter,
    @Nullable String node,
    List<String> services,
    List<String> tags,
    Migration migration,
    @Nullable String basicAuth) {
  /// This host's part in a move from Consul.
  public enum Migration {
    /// The node only mirrors its agent, into tables that the user defines.
    NONE,

    /// The node defines the tables, and also mirrors weights and tagged addresses.
    MIRROR,

    /// It also publishes the instances of moved hosts in Consul's catalog.
    PUBLISH,

    /// The node has replaced its agent, and deletes its mirrored rows.
    MOVED
  }

  /// Creates settings without basic authentication.
  public ConsulConfig(
      boolean isWanted,
      String address,
      @Nullable Tls tls,
      @Nullable String token,
      @Nullable String namespace,
      @Nullable String partition,
      @Nullable String datacenter,
      @Nullable String node,
      List<String> services,
      List<String> tags,
      Migration migration) {
    this(
        isWanted,
        address,
        tls,
        token,
        namespace,
        partition,
        datacenter,
        node,
        services,
        tags,
        migration,
        null);
  }

  /// Creates the settings of a host that does not move.
  public ConsulConfig(
      boolean isWanted,
      String address,
      @Nullable Tls tls,
      @Nullable String token,
      @Nullable String namespace,
      @Nullable String partition,
      @Nullable String datacenter,
      @Nullable String node,
      List<String> services,
      List<String> tags) {
    this(
        isWanted,
        address,
        tls,
        token,
        namespace,
        partition,
        datacenter,
        node,
        services,
        tags,
        Migration.NONE);
  }

  public static final String ADDRESS = "127.0.0.1:8501";
  public static final String UNIX = "unix://";

  /// @param caFile the trusted CAs, or a directory of them; null for the JVM's default trust store
  /// @param own the client certificate and key; null if Consul does not require them
  /// @param serverName the name that the agent's certificate must have; null for that of the address
  /// @param isInsecure whether to accept any certificate
  public record Tls(
      @Nullable Path caFile,
      @Nullable KeyFiles own,
      @Nullable String serverName,
      boolean isInsecure) {
    public Tls(@Nullable Path caFile, @Nullable KeyFiles own) {
      this(caFile, own, null, false);
    }
  }

  /// Keeps the token out of logs.
  @Override
  public String toString() {
    return "ConsulConfig[address=" + address + ", node=" + node + "]";
  }
}
