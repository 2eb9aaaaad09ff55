package dev.verdigris.http.component;

import dev.verdigris.net.tls.KeyFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The `[api]` section.
///
/// @param endpointName the name that requests must specify; null if they need not
/// @param bearerToken Corrosion's single token; null if there is none
/// @param tls the certificate of the API; null for plain HTTP
/// @param caFile the CA with which the command line verifies that certificate
public record ApiSettings(
    List<InetSocketAddress> bindAddresses,
    @Nullable String endpointName,
    @Nullable String bearerToken,
    @Nullable KeyFiles tls,
    @Nullable Path caFile,
    Set<String> corsOrigins) {
  /// Omits the token, so that it cannot reach a log.
  @Override
  public String toString() {
    return "ApiSettings[bindAddresses=" + bindAddresses + ", endpointName=" + endpointName + "]";
  }
}
