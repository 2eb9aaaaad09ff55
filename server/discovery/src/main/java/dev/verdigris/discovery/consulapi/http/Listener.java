package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.component.ListenerTls;
import dev.verdigris.net.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Serves routes over HTTP/1.1, with or without TLS. Thread-safe.
public final class Listener implements AutoCloseable {
  private static final int EVENT_LOOPS = 2;
  private static final int ACCEPT_BACKLOG = 4096;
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
          Runtime.getRuntime().maxMemory() / 8,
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
      ListenerStats stats) {}

  private final EventLoopGroup eventLoops = EventLoops.create(EVENT_LOOPS, "consul-api");
  private final Shared shared;
  private final List<Channel> sockets = new ArrayList<>();

  /// @throws IOException if an address cannot be bound
  public Listener(
      List<Binding> bindings,
      List<Route> routes,
      AccessPolicy access,
      Limits limits,
      ListenerStats stats)
      throws IOException {
    shared =
        new Shared(
            new Router(routes),
            access,
            new ReplyRunner(limits.connections()),
            new MemoryBudget(limits.bodyMemoryBytes()),
            limits,
            stats);
    for (Binding each : bindings) {
      listen(each);
    }
  }

  private void listen(Binding binding) throws IOException {
    InetSocketAddress address = binding.address();
    ChannelFuture bound =
        new ServerBootstrap()
            .group(eventLoops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(new Initializer(binding.tls()))
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      throw new IOException(
          "cannot listen for the Consul API on "
              + address.getHostString()
              + ":"
              + address.getPort()
              + ": "
              + bound.cause().getMessage()
              + "; if Consul runs on this host, set discovery.consul_api_"
              + (binding.tls() == null ? "addr" : "tls.addr")
              + " to another port",
          bound.cause());
    }
    sockets.add(bound.channel());
  }

  private final class Initializer extends ChannelInitializer<Channel> {
    private final @Nullable ListenerTls tls;

    Initializer(@Nullable ListenerTls tls) {
      this.tls = tls;
    }

    @Override
    protected void initChannel(Channel channel) {
      if (tls != null) {
        channel
            .pipeline()
            .addLast(new SslHandler(Objects.requireNonNull(tls.newEngine("http/1.1", "http/1.0"))));
      }
      var config =
          new HttpDecoderConfig()
              .setMaxInitialLineLength(LINE_BYTES_MAX)
              .setMaxHeaderSize(HEADER_BYTES_MAX);
      channel.pipeline().addLast(new HttpRequestDecoder(config), new Connection(shared, channel));
    }
  }

  /// Returns the bound addresses, with their actual ports.
  public List<InetSocketAddress> addresses() {
    return sockets.stream().map(each -> (InetSocketAddress) each.localAddress()).toList();
  }

  /// Blocks until every event loop has run a task.
  public void awaitEventLoops() throws InterruptedException {
    try {
      for (EventExecutor each : eventLoops) {
        each.submit(() -> {}).await();
      }
    } catch (RejectedExecutionException _) {
      // The listener is closed.
    }
  }

  /// Finishes the writes in progress and closes all connections, which ends the blocking queries.
  @Override
  public void close() {
    sockets.forEach(each -> each.close().awaitUninterruptibly());
    shared.runner().close();
    var _ = eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
