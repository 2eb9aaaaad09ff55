package dev.verdigris.discovery.xds;

import dev.verdigris.net.tls.KeyFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `xds_` keys of `[discovery]`.
///
/// @param address null if xDS is off
/// @param onlyPassing whether to leave out instances with a warning
/// @param nearestFirst whether each latency tier is a priority of its own
/// @param tls null for plaintext
public record XdsConfig(
    @Nullable InetSocketAddress address,
    boolean onlyPassing,
    boolean nearestFirst,
    boolean allowsAnonymous,
    @Nullable Tls tls) {

  /// @param caFile the CA of the certificates that clients must present; null if they need none
  public record Tls(KeyFiles own, @Nullable Path caFile, List<Path> crlFiles) {}

  /// Returns whether a listener at `listening` would accept unknown hosts although it must not.
  boolean exposes(InetSocketAddress listening) {
    return !listening.getAddress().isLoopbackAddress()
        && !allowsAnonymous
        && (tls == null || tls.caFile() == null);
  }
}
