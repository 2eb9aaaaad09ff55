package dev.verdigris.discovery.consulapi;

import dev.verdigris.access.TokenHash;
import dev.verdigris.discovery.consulapi.http.AnonymousAccess;
import dev.verdigris.net.tls.KeyFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keys of the Consul API in `[discovery]`.
///
/// @param addresses those for plain HTTP; may be empty
/// @param adminAddresses further ones for plain HTTP, which admit only admins
/// @param defaultToken stands in for a missing token; null if none does
/// @param tls null if there is no listener with TLS
public record ConsulApiConfig(
    List<InetSocketAddress> addresses,
    List<InetSocketAddress> adminAddresses,
    AnonymousAccess anonymous,
    @Nullable TokenHash defaultToken,
    int watchersMax,
    @Nullable Tls tls) {
  /// `[discovery.consul_api_tls]` or `[discovery.consul_api_mtls]`.
  ///
  /// @param clientCa the CAs of which each client needs a certificate; null if it needs none
  public record Tls(List<InetSocketAddress> addresses, KeyFiles files, @Nullable Path clientCa) {
    /// Returns the name of the table that has these settings.
    public String section() {
      return clientCa == null ? ConsulApiSection.TLS : ConsulApiSection.MTLS;
    }
  }

  /// Returns all addresses without TLS, those for admins last.
  public List<InetSocketAddress> plainAddresses() {
    return Stream.concat(addresses.stream(), adminAddresses.stream()).toList();
  }

  public List<InetSocketAddress> tlsAddresses() {
    return tls == null ? List.of() : tls.addresses();
  }

  @Nullable Path clientCa() {
    return tls == null ? null : tls.clientCa();
  }

  ConsulApiConfig withoutTls() {
    return new ConsulApiConfig(
        addresses, adminAddresses, anonymous, defaultToken, watchersMax, null);
  }

  static boolean isLoopback(List<InetSocketAddress> addresses) {
    return addresses.stream().allMatch(each -> each.getAddress().isLoopbackAddress());
  }
}
