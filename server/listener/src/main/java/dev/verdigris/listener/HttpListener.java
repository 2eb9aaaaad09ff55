package dev.verdigris.listener;

import dev.verdigris.component.sockets.AddressSet;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.net.EventLoops;
import dev.verdigris.net.FailureReason;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Serves a [Protocol] at one or more addresses, on event loops of its own. Thread-safe.
public final class HttpListener implements AutoCloseable {
  private static final int IDLE_CHECKS_PER_TIMEOUT = 4;
  private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

  /// @param connectionsMax the maximum number of open connections; see [Protocol#reject]
  /// @param idleTimeout how long a connection may stay open without an active request
  /// @param shutdownGrace how long an idle connection stays open during shutdown
  public record Limits(int connectionsMax, Duration idleTimeout, Duration shutdownGrace) {}

  private final Limits limits;
  private final Protocol protocol;
  private final EventLoopGroup eventLoops;
  private final SocketBinder sockets;
  private final ListeningChannels channels;
  private final List<AddressSet> addresses = new CopyOnWriteArrayList<>();
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final AtomicInteger openCount = new AtomicInteger();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /// @param name the name of the threads
  public HttpListener(
      String name, int threads, Limits limits, Protocol protocol, SocketBinder sockets) {
    this(name, threads, limits, protocol, sockets, CompletableFuture.completedFuture(null));
  }

  /// @param mayServe connections are accepted only after it has completed
  public HttpListener(
      String name,
      int threads,
      Limits limits,
      Protocol protocol,
      SocketBinder sockets,
      CompletableFuture<Void> mayServe) {
    this.sockets = sockets;
    this.channels = new ListeningChannels(sockets.store(), mayServe);
    this.limits = limits;
    this.protocol = protocol;
    this.eventLoops = EventLoops.create(threads, name);
    repeat(
        limits.idleTimeout().dividedBy(IDLE_CHECKS_PER_TIMEOUT),
        () -> closeIdle(limits.idleTimeout()));
  }

  /// Starts to accept connections at some addresses.
  ///
  /// @param name see [SocketBinder#listen]
  /// @param tls null for plain HTTP
  /// @param errorMessage builds an exception's message from the operating system's reason
  /// @return the addresses. Removing one also closes its connections
  /// @throws IOException if an address cannot be bound; the whole listener is then closed
  public AddressSet listen(
      String name,
      List<InetSocketAddress> requested,
      @Nullable ListenerTls tls,
      BiFunction<InetSocketAddress, String, String> errorMessage)
      throws IOException {
    AddressSet.Opener opener =
        address -> {
          try {
            return open(address, tls);
          } catch (IOException failure) {
            throw new IOException(errorMessage.apply(address, FailureReason.of(failure)), failure);
          }
        };
    try {
      AddressSet opened = sockets.listen(name, requested, opener);
      addresses.add(opened);
      return opened;
    } catch (IOException failure) {
      close();
      throw failure;
    }
  }

  private AddressSet.Open open(InetSocketAddress address, @Nullable ListenerTls tls)
      throws IOException {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(eventLoops)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true) // Detects dead clients.
            .childHandler(
                new ChannelInitializer<ClientChannel>() {
                  @Override
                  protected void initChannel(ClientChannel connection) {
                    accept(connection, tls != null && tls.isRequired() ? tls : null);
                  }
                });
    ListeningChannels.Bound bound =
        channels.open(
            bootstrap,
            ServerSocketChannel.open(),
            socket -> new ClientChannel.Acceptor(socket, sockets.pauses()),
            address);
    return new AddressSet.Open(
        bound.address(),
        () -> {
          bound.close();
          awaitAcceptedConnections();
          if (!isClosed.get()) {
            var _ =
                connections
                    .close(each -> bound.channel().equals(each.parent()))
                    .awaitUninterruptibly();
          }
        });
  }

  /// Returns when the connections that were accepted so far are in `connections`.
  private void awaitAcceptedConnections() {
    for (EventExecutor each : eventLoops) {
      var _ = each.submit(() -> {}).awaitUninterruptibly();
    }
  }

  private void accept(ClientChannel connection, @Nullable ListenerTls tls) {
    if (openCount.incrementAndGet() > limits.connectionsMax()) {
      openCount.decrementAndGet();
      reject(connection, tls);
      return;
    }
    connections.add(connection);
    connection.closeFuture().addListener(_ -> openCount.decrementAndGet());
    if (tls != null) {
      connection
          .pipeline()
          .addLast(new TlsSniffer(tls.newEngine(protocol.versions()), tls.handshakeLog()));
    }
    protocol.serve(connection);
  }

  /// With TLS, the response waits for the handshake, which times out after 10 seconds.
  private void reject(Channel connection, @Nullable ListenerTls tls) {
    String text = protocol.reject();
    SSLEngine engine = text == null || tls == null ? null : tls.newEngine(List.of());
    if (text == null || (tls != null && engine == null)) {
      var _ = connection.close();
      return;
    }
    if (engine != null) {
      connection.pipeline().addLast(new SslHandler(engine));
    }
    connection.pipeline().addLast(new Rejection("429 Too Many Requests", text));
  }

  /// Runs a task, which must not block, on one of the event loops until the listener is closed.
  public void repeat(Duration period, Runnable task) {
    long nanos = period.toNanos();
    var _ = eventLoops.scheduleWithFixedDelay(task, nanos, nanos, TimeUnit.NANOSECONDS);
  }

  private void closeIdle(Duration timeout) {
    for (Channel each : connections) {
      each.eventLoop().execute(() -> ClientChannel.of(each).closeIfIdleFor(timeout));
    }
  }

  /// Returns the bound addresses, with their actual ports, in the order in which they were bound.
  public List<InetSocketAddress> addresses() {
    return addresses.stream().flatMap(each -> each.bound().stream()).toList();
  }

  public int openConnections() {
    return openCount.get();
  }

  /// Blocks until every event loop has run a task. This takes milliseconds unless a loop is stuck.
  public void awaitEventLoops() throws InterruptedException {
    try {
      for (EventExecutor each : eventLoops) {
        each.submit(() -> {}).await();
      }
    } catch (RejectedExecutionException _) {
      // The listener is closed.
    }
  }

  /// Stops accepting connections, lets the protocol finish its requests, and closes all connections.
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    addresses.forEach(AddressSet::close);
    connections.forEach(each -> ClientChannel.of(each).awaitFirstRequest());
    protocol.beginShutdown();
    connections.newCloseFuture().awaitUninterruptibly(limits.shutdownGrace().toMillis());
    closeIdle(Duration.ZERO);
    protocol.drain();
    connections.close().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS);
    var _ =
        eventLoops
            .shutdownGracefully(0, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
            .awaitUninterruptibly();
  }
}
