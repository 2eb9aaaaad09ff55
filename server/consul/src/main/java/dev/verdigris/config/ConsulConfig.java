package dev.verdigris.config;

import dev.verdigris.net.tls.KeyFiles;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The Consul agent whose services and checks are kept as rows.
///
/// @param isWanted whether there is such a section
/// @param address `HOST:PORT`, or `unix://` and the path of a socket
/// @param tls null for none
/// @param token and the next three: null for what Consul takes then
/// @param node what the rows call this host; null for its name
/// @param services names of those that are wanted; empty for all
/// @param tags of which a service must have one; empty if it need not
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
    List<String> tags) {
  public static final String ADDRESS = "127.0.0.1:8501";
  public static final String UNIX = "unix://";

  /// @param caFile null for the authorities that Java knows
  /// @param own null if Consul asks for none
  public record Tls(@Nullable Path caFile, @Nullable KeyFiles own) {}

  /// Keeps the token out of logs.
  @Override
  public String toString() {
    return "ConsulConfig[address=" + address + ", node=" + node + "]";
  }
}
