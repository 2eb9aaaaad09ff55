package dev.verdigris.http;

import dev.verdigris.access.Identities;
import dev.verdigris.component.WebRoute;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.http.transport.OriginPolicy;
import dev.verdigris.listener.ListenerTls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The startup configuration of the HTTP server.
///
/// @param bindAddresses the addresses to listen on, at least one; port 0 selects a free port
/// @param endpointName if set, a request for a different endpoint is rejected with 421
/// @param identities the known users; if none of them has a token, authentication is disabled
/// @param spillDirectory where results are buffered for slow clients. The files are unlinked once
///     open and are readable only by the owner. It should be on the database's disk rather than in
///     memory, and is created if missing
/// @param tls null for plain HTTP; like `origins`, may be changed while the server runs
/// @param componentRoutes the routes of other components, which are not part of the API
public record HttpConfig(
    List<InetSocketAddress> bindAddresses,
    @Nullable String endpointName,
    Identities identities,
    Path spillDirectory,
    HttpLimits limits,
    @Nullable ListenerTls tls,
    OriginPolicy origins,
    List<WebRoute> componentRoutes,
    SocketBinder sockets) {
  public HttpConfig {
    bindAddresses = List.copyOf(bindAddresses);
    if (bindAddresses.isEmpty()) {
      throw new IllegalArgumentException("at least one bind address is required");
    }
  }
}
