package dev.verdigris.discovery.consulapi;

import dev.verdigris.access.TokenHash;
import dev.verdigris.discovery.consulapi.http.AnonymousAccess;
import dev.verdigris.net.tls.KeyFiles;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of the Consul API in `[discovery]`.
///
/// @param addresses those for plain HTTP; may be empty
/// @param defaultToken stands in for a missing token; null if none does
/// @param tls null if there is no listener with TLS
public record ConsulApiConfig(
    List<InetSocketAddress> addresses,
    AnonymousAccess anonymous,
    @Nullable TokenHash defaultToken,
    int watchersMax,
    @Nullable Tls tls) {
  /// `[discovery.consul_api_tls]`.
  public record Tls(List<InetSocketAddress> addresses, KeyFiles files) {}

  static boolean isLoopback(List<InetSocketAddress> addresses) {
    return addresses.stream().allMatch(each -> each.getAddress().isLoopbackAddress());
  }
}
