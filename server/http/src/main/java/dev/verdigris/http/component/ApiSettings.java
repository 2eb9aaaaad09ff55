package dev.verdigris.http.component;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `[api]` section.
///
/// @param endpointName the name that requests must specify; null if they need not
/// @param bearerToken Corrosion's single token; null if there is none
public record ApiSettings(
    List<InetSocketAddress> bindAddresses,
    @Nullable String endpointName,
    @Nullable String bearerToken) {
  /// Omits the token, so that it cannot reach a log.
  @Override
  public String toString() {
    return "ApiSettings[bindAddresses=" + bindAddresses + ", endpointName=" + endpointName + "]";
  }
}
