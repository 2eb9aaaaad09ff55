package dev.verdigris.http;

import dev.verdigris.access.Identities;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a server of the HTTP API is told at its start.
///
/// @param bindAddresses where to listen, at least one; port 0 takes a free one
/// @param endpointName if set, a request that names another endpoint is refused with 421
/// @param identities who may ask; if none of them has a token, everyone may
/// @param spillFolder where results wait for slow clients, in files that have no name once they are
///     open and are readable by us alone. On the disk of the database rather than in memory; made
///     if it is missing
public record HttpConfig(
    List<InetSocketAddress> bindAddresses,
    @Nullable String endpointName,
    Identities identities,
    Path spillFolder,
    HttpLimits limits) {
  public HttpConfig {
    bindAddresses = List.copyOf(bindAddresses);
    if (bindAddresses.isEmpty()) {
      throw new IllegalArgumentException("no address to listen on");
    }
  }
}
