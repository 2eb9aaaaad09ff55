package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.component.sockets.AddressSet;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.listener.ListeningChannels;
import dev.verdigris.net.EventLoops;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.status.NodeProblem;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.flow.FlowControlHandler;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The UDP and TCP sockets of the DNS server, on one thread.
final class DnsServer implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(DnsServer.class);

  /// A longer query is malformed over UDP, and closes a TCP connection.
  static final int QUERY_BYTES_MAX = 2_048;

  /// The datagrams that are read before the responses are sent and other sockets get a turn.
  private static final int DATAGRAMS_PER_READ = 16;

  /// The kernel drops queries beyond this backlog. It may grant less.
  private static final int UDP_RECEIVE_BUFFER_BYTES = 1 << 20;

  /// Responses are dropped while this much is waiting to be sent over UDP.
  private static final WriteBufferWaterMark UDP_BACKLOG =
      new WriteBufferWaterMark(1 << 19, 1 << 20);

  /// How often to try another port if port 0 was requested and the UDP port is in use for TCP.
  private static final int BIND_ATTEMPTS = 10;

  /// How long a stop waits for recursors and other regions. New queries wait that much longer.
  private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(500);

  /// The limits on TCP clients (RFC 7766).
  ///
  /// @param connectionsMax a further connection closes the one that has been idle the longest
  /// @param idleTimeout closes a connection on which no query was answered for this long
  record TcpLimits(int connectionsMax, Duration idleTimeout) {
    static final TcpLimits DEFAULT = new TcpLimits(256, Duration.ofSeconds(10));
  }

  private final EventLoopGroup eventLoop = EventLoops.create(1, "dns");
  private final ListeningChannels channels;
  private final AddressSet addresses;
  private final TcpLimits limits;
  private final DnsStats stats;

  /// The TCP connections with the time of their last query, the least recent first.
  private final SequencedMap<Channel, Long> connections = new LinkedHashMap<>();

  /// The UDP sockets and the listening TCP sockets.
  private final ChannelGroup listening = new DefaultChannelGroup(eventLoop.next());

  /// The number of responses that wait for a recursor or another region.
  private int unsent;

  /// Completes when that number has returned to zero.
  private CompletableFuture<Void> allSent = CompletableFuture.completedFuture(null);

  private volatile Responder responder;

  /// @param mayServe queries are read only after it has completed
  /// @throws IOException if an address cannot be bound
  DnsServer(
      List<InetSocketAddress> requested,
      Responder responder,
      TcpLimits limits,
      DnsStats stats,
      SocketBinder sockets,
      CompletableFuture<Void> mayServe)
      throws IOException {
    this.responder = responder;
    this.limits = limits;
    this.stats = stats;
    this.channels = new ListeningChannels(sockets.store(), mayServe);
    try {
      addresses = sockets.listen("DNS", requested, this::open);
    } catch (IOException failure) {
      stopThread();
      throw failure;
    }
    long periodNanos = limits.idleTimeout().toNanos() / 10;
    var _ =
        eventLoop.scheduleWithFixedDelay(
            this::closeIdleConnections, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
  }

  /// Returns the bound addresses, with their actual ports.
  List<InetSocketAddress> addresses() {
    return addresses.bound();
  }

  /// See [AddressSet#update].
  void setAddresses(List<InetSocketAddress> next) throws IOException {
    addresses.update(next);
  }

  /// Answers all further queries with `next`.
  void setResponder(Responder next) {
    Responder previous = responder;
    responder = next;
    previous.recursors().close();
  }

  List<NodeProblem> recursorProblems() {
    return responder.recursors().problems();
  }

  /// Returns when the thread has run a task.
  void awaitResponsive() throws InterruptedException {
    eventLoop.submit(() -> {}).await();
  }

  @Override
  public void close() {
    close(DRAIN_TIMEOUT);
  }

  /// First answers the queries that were read. The others stay in the sockets for the next process.
  void close(Duration drainTimeout) {
    if (eventLoop.isShuttingDown()) {
      return;
    }
    CompletableFuture.supplyAsync(this::stopReading, eventLoop)
        .thenCompose(sent -> sent)
        .completeOnTimeout(null, drainTimeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    addresses.close();
    stopThread();
    responder.recursors().close();
  }

  /// Returns a future that completes when all responses have been sent.
  private CompletableFuture<Void> stopReading() {
    listening.forEach(each -> each.config().setAutoRead(false));
    connections.keySet().forEach(each -> each.config().setAutoRead(false));
    return allSent;
  }

  private void sendLater(CompletableFuture<byte[]> response, Consumer<byte[]> send) {
    if (unsent++ == 0) {
      allSent = new CompletableFuture<>();
    }
    var _ =
        response.whenCompleteAsync(
            (bytes, failure) -> {
              if (failure == null) {
                send.accept(bytes);
              }
              if (--unsent == 0) {
                allSent.complete(null);
              }
            },
            eventLoop);
  }

  private void stopThread() {
    var _ = eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private AddressSet.Open open(InetSocketAddress address) throws IOException {
    for (int attempt = 1; ; attempt++) {
      AddressSet.Open udp;
      try {
        udp = new UdpSockets(channels, this::udpBootstrap).open(address);
      } catch (IOException failure) {
        throw bindFailure(address, "UDP", failure);
      }
      InetSocketAddress bound = udp.address();
      try {
        ListeningChannels.Bound tcp = bindTcp(bound);
        listening.add(tcp.channel());
        return new AddressSet.Open(
            bound,
            () -> {
              udp.close().run();
              tcp.close();
            });
      } catch (IOException failure) {
        udp.close().run();
        if (address.getPort() != 0 || attempt == BIND_ATTEMPTS) {
          throw bindFailure(address, "TCP", failure);
        }
      }
    }
  }

  private static IOException bindFailure(
      InetSocketAddress address, String protocol, Throwable cause) {
    return new IOException(
        "cannot listen for DNS on %s:%d (%s): %s; set discovery.dns_addr to a free address"
            .formatted(
                address.getHostString(), address.getPort(), protocol, FailureReason.of(cause)),
        cause);
  }

  private Bootstrap udpBootstrap() {
    return new Bootstrap()
        .group(eventLoop)
        .option(ChannelOption.SO_RCVBUF, UDP_RECEIVE_BUFFER_BYTES)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UDP_BACKLOG)
        .option(
            ChannelOption.RECVBUF_ALLOCATOR,
            new FixedRecvByteBufAllocator(QUERY_BYTES_MAX).maxMessagesPerRead(DATAGRAMS_PER_READ))
        .handler(new UdpHandler());
  }

  private ListeningChannels.Bound bindTcp(InetSocketAddress address) throws IOException {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(eventLoop)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new FixedRecvByteBufAllocator(QUERY_BYTES_MAX).maxMessagesPerRead(1))
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    connection
                        .pipeline()
                        .addLast(
                            new LengthFieldBasedFrameDecoder(
                                Short.BYTES + QUERY_BYTES_MAX, 0, Short.BYTES, 0, Short.BYTES),
                            new FlowControlHandler(),
                            new TcpHandler());
                  }
                });
    return channels.open(
        bootstrap, ServerSocketChannel.open(), NioServerSocketChannel::new, address);
  }

  private void closeIdleConnections() {
    long nowNanos = System.nanoTime();
    Map.Entry<Channel, Long> oldest = connections.firstEntry();
    while (oldest != null && nowNanos - oldest.getValue() >= limits.idleTimeout().toNanos()) {
      disconnect(oldest.getKey());
      oldest = connections.firstEntry();
    }
  }

  private void disconnect(Channel connection) {
    connections.remove(connection);
    stats.tcpConnections.set(connections.size());
    var _ = connection.close();
  }

  private final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      listening.add(context.channel());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
      if (!context.channel().isWritable()) {
        stats.dropped.incrementAndGet();
        return;
      }
      CompletableFuture<byte[]> response =
          responder.respond(
              ByteBufUtil.getBytes(packet.content()),
              Transport.UDP,
              packet.sender().getAddress(),
              context.executor());
      InetSocketAddress client = packet.sender();
      if (response != null && response.isDone()) {
        write(context, client, response.join());
      } else if (response != null) {
        sendLater(
            response,
            late -> {
              write(context, client, late);
              context.flush();
            });
      }
    }

    private static void write(
        ChannelHandlerContext context, InetSocketAddress client, byte[] response) {
      ByteBuf content = context.alloc().ioBuffer(response.length).writeBytes(response);
      var _ = context.write(new DatagramPacket(content, client), context.voidPromise());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.flush();
    }

    /// A datagram that cannot be sent must not close the socket that all clients share.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      stats.dropped.incrementAndGet();
      LOG.log(Level.DEBUG, "failed to send or receive a DNS datagram", cause);
    }
  }

  /// Answers the queries of one connection, and stops reading while the client does. A response that
  /// waits for a recursor is overtaken, as RFC 7766 allows.
  private final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (connections.size() >= limits.connectionsMax()) {
        stats.tcpEvictions.incrementAndGet();
        disconnect(connections.firstEntry().getKey());
      }
      connections.putLast(context.channel(), System.nanoTime());
      stats.tcpConnections.set(connections.size());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
      if (!connections.containsKey(context.channel())) {
        return;
      }
      CompletableFuture<byte[]> response =
          responder.respond(
              ByteBufUtil.getBytes(frame),
              Transport.TCP,
              ((InetSocketAddress) context.channel().remoteAddress()).getAddress(),
              context.executor());
      if (response == null) {
        disconnect(context.channel());
        return;
      }
      connections.putLast(context.channel(), System.nanoTime());
      if (response.isDone()) {
        send(context, response.join());
      } else {
        sendLater(response, late -> send(context, late));
      }
    }

    private static void send(ChannelHandlerContext context, byte[] response) {
      ByteBuf content = context.alloc().ioBuffer(Short.BYTES + response.length);
      var _ =
          context.writeAndFlush(
              content.writeShort(response.length).writeBytes(response), context.voidPromise());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      Channel connection = context.channel();
      if (connection.isWritable()) {
        // Resuming here would answer the next query inside the write of the previous one.
        context.executor().execute(() -> connection.config().setAutoRead(connection.isWritable()));
      } else {
        connection.config().setAutoRead(false);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      disconnect(context.channel());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.log(Level.DEBUG, "closing a DNS connection", cause);
      disconnect(context.channel());
    }
  }
}
