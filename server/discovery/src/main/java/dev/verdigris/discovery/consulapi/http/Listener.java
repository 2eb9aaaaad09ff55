package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.component.sockets.AddressSet;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.listener.ClientChannel;
import dev.verdigris.listener.HttpListener;
import dev.verdigris.listener.ListenerTls;
import dev.verdigris.listener.Protocol;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Serves routes over HTTP/1.1 on an [HttpListener]. Thread-safe.
public final class Listener implements AutoCloseable {
  private static final int EVENT_LOOPS = 2;
  private static final int LINE_BYTES_MAX = 16 * 1024;
  private static final int HEADER_BYTES_MAX = 16 * 1024;

  /// @param watchers the blocking queries that may wait. Further ones get status 429
  /// @param connections further connections get status 429 and are closed
  /// @param bodyMemoryBytes the memory for bodies in transit. When it is used up, requests with a
  ///     body or a large response get status 503
  /// @param idleTimeout how long a client may take to send a request, or to accept more of a response
  public record Limits(int watchers, int connections, long bodyMemoryBytes, Duration idleTimeout) {
    /// The connections that remain for other requests when the limit on watchers is reached.
    private static final int SPARE_CONNECTIONS = 1024;

    public static Limits forWatchers(int watchers) {
      return new Limits(
          watchers,
          watchers + SPARE_CONNECTIONS,
          MemoryPlan.PROCESS.limitBytes(MemoryUse.CONSUL_API),
          Duration.ofMinutes(2));
    }
  }

  /// What the connections of a listener share.
  record Shared(
      Router router,
      AccessPolicy access,
      ReplyRunner runner,
      MemoryBudget memory,
      Limits limits,
      ListenerStats stats)
      implements Protocol {
    @Override
    public void serve(ClientChannel channel) {
      var config =
          new HttpDecoderConfig()
              .setMaxInitialLineLength(LINE_BYTES_MAX)
              .setMaxHeaderSize(HEADER_BYTES_MAX);
      channel.pipeline().addLast(new HttpRequestDecoder(config), new Connection(this, channel));
    }

    @Override
    public String reject() {
      stats.countResponse(429);
      return "the limit of "
          + limits.connections()
          + " connections has been reached; raise discovery.consul_api_max_watchers";
    }

    @Override
    public void drain() {
      runner.close();
    }
  }

  private final MemoryAccount memory;
  private final MemoryAccount unsent = MemoryPlan.PROCESS.open(MemoryUse.NETWORK);
  private final HttpListener http;

  /// @param mayServe connections are accepted only after it has completed
  public Listener(
      List<Route> routes,
      AccessPolicy access,
      Limits limits,
      ListenerStats stats,
      SocketBinder sockets,
      CompletableFuture<Void> mayServe) {
    memory = MemoryPlan.PROCESS.open(MemoryUse.CONSUL_API, limits.bodyMemoryBytes());
    var shared =
        new Shared(
            new Router(routes),
            access,
            new ReplyRunner(limits.connections()),
            new MemoryBudget(memory, unsent),
            limits,
            stats);
    http =
        new HttpListener(
            "consul-api",
            EVENT_LOOPS,
            new HttpListener.Limits(limits.connections(), limits.idleTimeout(), Duration.ZERO),
            shared,
            sockets,
            mayServe);
    stats.connections = http::openConnections;
  }

  /// Starts to accept connections at some addresses.
  ///
  /// @param tls null for plain HTTP
  /// @throws IOException if an address cannot be bound; the listener must then be closed
  public AddressSet listen(List<InetSocketAddress> addresses, @Nullable ListenerTls tls)
      throws IOException {
    String key = tls == null ? "addr" : "tls.addr or consul_api_mtls.addr";
    return http.listen(
        "the Consul API", addresses, tls, (address, reason) -> bindError(address, reason, key));
  }

  private static String bindError(InetSocketAddress address, String reason, String key) {
    return ("cannot listen for the Consul API on %s:%s: %s; if Consul runs on this host, set"
            + " discovery.consul_api_%s to another port, unless `consul take-over` is stopping it")
        .formatted(address.getHostString(), address.getPort(), reason, key);
  }

  /// Returns the bound addresses, with their actual ports.
  public List<InetSocketAddress> addresses() {
    return http.addresses();
  }

  /// Blocks until every event loop has run a task.
  public void awaitEventLoops() throws InterruptedException {
    http.awaitEventLoops();
  }

  /// Finishes the writes in progress and closes all connections, which ends the blocking queries.
  @Override
  public void close() {
    http.close();
    memory.close();
    unsent.close();
  }
}
