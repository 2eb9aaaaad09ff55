package dev.verdigris.discovery.xds;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.net.EventLoops;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.HandshakeLog;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The gRPC server of the aggregated discovery service, on one thread.
final class XdsServer implements AutoCloseable {
  static final String TLS_SECTION = "discovery.xds_tls";

  private static final String SERVICE = "envoy.service.discovery.v3.AggregatedDiscoveryService";

  static final MethodDescriptor<byte[], byte[]> STREAM_METHOD =
      MethodDescriptor.newBuilder(new Bytes(), new Bytes())
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName(SERVICE + "/StreamAggregatedResources")
          .build();

  /// The time allowed for the handshake, for a connection without a stream, and between pings.
  private static final int TIMEOUT_SECONDS = 30;

  /// Passes messages through, because [XdsMessages] encodes and decodes them.
  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException failure) {
        throw Status.INTERNAL.withCause(failure).asRuntimeException();
      }
    }
  }

  private final EventLoopGroup eventLoop = EventLoops.create(1, "xds");
  private final HandshakeLog handshakes = new HandshakeLog(TLS_SECTION);
  private final Catalog catalog;
  private final XdsLimits limits;
  private final XdsStats stats;
  private final ResourceCache resources;
  private final Server server;
  private final InetSocketAddress address;
  private int connections;

  /// @param tls null for plaintext
  /// @throws IOException if the address cannot be bound
  XdsServer(
      InetSocketAddress address,
      Catalog catalog,
      XdsConfig config,
      @Nullable SslContext tls,
      XdsLimits limits,
      XdsStats stats)
      throws IOException {
    this.catalog = catalog;
    this.limits = limits;
    this.stats = stats;
    this.resources = new ResourceCache(catalog, config, limits, stats, eventLoop);
    this.server =
        NettyServerBuilder.forAddress(address)
            .bossEventLoopGroup(eventLoop)
            .workerEventLoopGroup(eventLoop)
            .channelFactory(this::listeningChannel)
            .withOption(ChannelOption.SO_REUSEADDR, true)
            .directExecutor()
            .sslContext(tls)
            .maxInboundMessageSize(XdsLimits.REQUEST_BYTES_MAX)
            // At this limit a client waits silently, so it must reach the node's limit first.
            .maxConcurrentCallsPerConnection(limits.streamsMax() + 1)
            .handshakeTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .maxConnectionIdle(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .keepAliveTime(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .addService(
                ServerServiceDefinition.builder(SERVICE)
                    .addMethod(STREAM_METHOD, (call, _) -> accept(call))
                    .build())
            .build();
    try {
      server.start();
    } catch (IOException failure) {
      close();
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      throw new IOException(
          "cannot listen for xDS on %s:%d: %s; set discovery.xds_addr to a free address"
              .formatted(address.getHostString(), address.getPort(), FailureReason.of(cause)),
          failure);
    }
    this.address = new InetSocketAddress(address.getAddress(), server.getPort());
  }

  /// Returns the bound address, with its actual port.
  InetSocketAddress address() {
    return address;
  }

  @Override
  public void close() {
    if (!eventLoop.isShuttingDown()) {
      server.shutdownNow();
      var _ = eventLoop.submit(resources::close).awaitUninterruptibly();
      var _ = eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }

  private ServerCall.Listener<byte[]> accept(ServerCall<byte[], byte[]> call) {
    Status status;
    if (!catalog.isReady()) {
      // An error makes the client keep its endpoints and retry, or use another server.
      status = Status.UNAVAILABLE.withDescription("this node has not caught up with its cluster");
    } else if (resources.streamCount() >= limits.streamsMax()) {
      stats.rejections.incrementAndGet();
      status =
          Status.RESOURCE_EXHAUSTED.withDescription(
              "this node has reached its limit of " + limits.streamsMax() + " xDS streams");
    } else {
      return AdsStream.open(call, resources, stats);
    }
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }

  /// Returns a listening channel that enforces the connection limit, which gRPC lacks.
  private ServerChannel listeningChannel() {
    var channel = new NioServerSocketChannel();
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object accepted) {
                var connection = (Channel) accepted;
                if (connections >= limits.connectionsMax()) {
                  stats.rejections.incrementAndGet();
                  connection.unsafe().closeForcibly();
                  return;
                }
                connections++;
                connection.pipeline().addFirst(new HandshakeObserver(handshakes));
                context.fireChannelRead(connection);
                connection.closeFuture().addListener(_ -> connections--);
              }
            });
    return channel;
  }
}
