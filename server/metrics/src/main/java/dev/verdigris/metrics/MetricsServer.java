package dev.verdigris.metrics;

import dev.verdigris.net.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The HTTP endpoint that Prometheus scrapes. It requires no authentication, and no metric contains
/// user data.
public final class MetricsServer implements AutoCloseable {
  /// The maximum number of concurrent connections. Further connections are closed immediately.
  static final int CONNECTIONS_MAX = 32;

  /// The time allowed to receive a request and to produce its response.
  private static final int TIMEOUT_SECONDS = 30;

  private static final int BODY_BYTES_MAX = 4 * 1024;

  private final EventLoopGroup eventLoop = EventLoops.create(1, "metrics");
  private final Semaphore connectionPermits = new Semaphore(CONNECTIONS_MAX);
  private final Metrics metrics;
  private final MetricsSnapshot.Source source;
  private final Channel listener;

  /// @param source called for each scrape
  /// @throws IOException if the address cannot be bound
  public MetricsServer(InetSocketAddress address, Metrics metrics, MetricsSnapshot.Source source)
      throws IOException {
    this.metrics = metrics;
    this.source = source;
    ChannelFuture bound =
        new ServerBootstrap()
            .group(eventLoop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childHandler(new ConnectionInitializer())
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      var _ = eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      throw new IOException(
          "cannot listen for Prometheus on " + address + ": " + bound.cause().getMessage(),
          bound.cause());
    }
    listener = bound.channel();
  }

  private final class ConnectionInitializer extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel connection) {
      if (!connectionPermits.tryAcquire()) {
        var _ = connection.close();
        return;
      }
      connection.closeFuture().addListener(_ -> connectionPermits.release());
      connection
          .pipeline()
          .addLast(
              new ReadTimeoutHandler(TIMEOUT_SECONDS),
              new HttpServerCodec(),
              new HttpObjectAggregator(BODY_BYTES_MAX, true),
              new ScrapeHandler(metrics, source));
    }
  }

  /// Returns the bound address, including the assigned port if port 0 was requested.
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  @Override
  public void close() {
    listener.close().awaitUninterruptibly();
    var _ = eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
