package dev.verdigris.metrics;

import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.listener.HttpListener;
import dev.verdigris.listener.ListenerTls;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The HTTP endpoint that Prometheus scrapes. It requires no authentication, and no metric contains
/// user data.
public final class MetricsServer implements AutoCloseable {
  /// The maximum number of concurrent connections. Further connections are closed immediately.
  static final int CONNECTIONS_MAX = 32;

  /// The time allowed to receive a request and to produce its response.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int BODY_BYTES_MAX = 4 * 1024;

  private final HttpListener listener;

  /// @param tls null for plain HTTP
  /// @param source called for each scrape
  /// @throws IOException if the address cannot be bound
  public MetricsServer(
      InetSocketAddress address,
      @Nullable ListenerTls tls,
      Metrics metrics,
      MetricsSnapshot.Source source,
      SocketBinder sockets)
      throws IOException {
    listener =
        new HttpListener(
            "metrics",
            1,
            new HttpListener.Limits(CONNECTIONS_MAX, TIMEOUT, Duration.ZERO),
            connection ->
                connection
                    .pipeline()
                    .addLast(
                        new HttpServerCodec(),
                        new HttpObjectAggregator(BODY_BYTES_MAX, true),
                        new ScrapeHandler(metrics, source)),
            sockets);
    listener.listen(
        "the Prometheus endpoint",
        List.of(address),
        tls,
        (_, reason) -> "cannot listen for Prometheus on " + address + ": " + reason);
  }

  /// Returns the address with its actual port, or nothing until this host has the address.
  public List<InetSocketAddress> addresses() {
    return listener.addresses();
  }

  @Override
  public void close() {
    listener.close();
  }
}
