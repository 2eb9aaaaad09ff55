package dev.verdigris.discovery.consulapi.http;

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

  /// An address to listen on.
  ///
  /// @param tls null for plain HTTP
  public record Binding(InetSocketAddress address, @Nullable ListenerTls tls) {}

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

  /// @throws IOException if an address cannot be bound
  public Listener(
      List<Binding> bindings,
      List<Route> routes,
      AccessPolicy access,
      Limits limits,
      ListenerStats stats)
      throws IOException {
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
            shared);
    for (Binding each : bindings) {
      http.bind(each.address(), each.tls(), reason -> bindError(each, reason));
    }
    stats.connections = http::openConnections;
  }

  private static String bindError(Binding binding, String reason) {
    return ("cannot listen for the Consul API on %s:%s: %s; if Consul runs on this host, set"
            + " discovery.consul_api_%s to another port")
        .formatted(
            binding.address().getHostString(),
            binding.address().getPort(),
            reason,
            binding.tls() == null ? "addr" : "tls.addr");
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
