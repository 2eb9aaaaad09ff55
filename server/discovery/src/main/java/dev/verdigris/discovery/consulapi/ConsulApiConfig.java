package dev.verdigris.discovery.consulapi;

import dev.verdigris.discovery.consulapi.http.AnonymousAccess;
import java.net.InetSocketAddress;
import java.util.List;

/// The keys of the Consul API in `[discovery]`.
///
/// @param addresses empty if the API is off
public record ConsulApiConfig(
    List<InetSocketAddress> addresses, AnonymousAccess anonymous, int watchersMax) {
  static boolean isLoopback(List<InetSocketAddress> addresses) {
    return addresses.stream().allMatch(each -> each.getAddress().isLoopbackAddress());
  }
}
