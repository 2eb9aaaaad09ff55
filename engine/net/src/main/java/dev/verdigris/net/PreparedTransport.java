package dev.verdigris.net;

import dev.verdigris.net.tls.TlsIdentity;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.codec.quic.Quic;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/// A transport that is initialized but not yet listening. The slow part of start-up is done, and no
/// peer can reach it yet.
public final class PreparedTransport implements AutoCloseable {
  /// The most sockets for outbound connections. More sockets than threads would gain nothing.
  private static final int CLIENT_SOCKETS = 2;

  private final TransportContext context;
  private final TlsContexts tls;
  private final EventLoopGroup loops;
  private final List<Channel> clients; // the sockets of outbound connections

  private PreparedTransport(
      TransportContext context, TlsContexts tls, EventLoopGroup loops, List<Channel> clients) {
    this.context = context;
    this.tls = tls;
    this.loops = loops;
    this.clients = clients;
  }

  /// Binds the sockets for outbound connections.
  ///
  /// @throws IOException if an address cannot be bound, or the native QUIC library does not load on
  ///     this platform
  public static PreparedTransport prepare(
      TransportConfig config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    if (!QuicTransport.isAvailable()) {
      throw new IOException(
          "the native QUIC library cannot be loaded on this platform", Quic.unavailabilityCause());
    }
    var context = new TransportContext(config, handler, new Counters(), new ThrottledLog());
    int sockets =
        config.clientBindAddress().getPort() == 0 ? Math.min(CLIENT_SOCKETS, threadsMax()) : 1;
    EventLoopGroup loops =
        new MultiThreadIoEventLoopGroup(
            Math.min(1 + sockets, threadsMax()),
            new DefaultThreadFactory("quic", true),
            MillisecondIoHandler.factory());
    var clients = new ArrayList<Channel>();
    try {
      var tls = new TlsContexts(identity, context);
      for (int i = 0; i < sockets; i++) {
        EventLoop loop = loops.next();
        clients.add(
            Sockets.bind(
                loop,
                config.clientBindAddress(),
                config,
                new Routes(context),
                QuicCodecs.client(tls, context, loop)));
      }
      return new PreparedTransport(context, tls, loops, List.copyOf(clients));
    } catch (IOException | InterruptedException | RuntimeException e) {
      QuicTransport.stop(loops, clients);
      throw e;
    }
  }

  /// Half of the CPUs. Each message wakes a socket's thread, for the message or for its
  /// acknowledgement. When sockets share a thread, one wake-up often serves several.
  private static int threadsMax() {
    return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  /// Binds the listening sockets and starts to receive.
  ///
  /// @throws IOException if an address cannot be bound
  public QuicTransport listen() throws IOException, InterruptedException {
    TransportConfig config = context.config();
    var inbound = new InboundConnections(context);
    try {
      var listeners =
          Listeners.open(
              config.bindAddress(), // opened last because it starts a thread
              address -> bindListener(address, inbound),
              () -> HostAddresses.currentIncluding(config.advertisedAddress()));
      return new QuicTransport(context, tls, loops, inbound, listeners, clients);
    } catch (IOException | InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private Channel bindListener(InetSocketAddress address, InboundConnections inbound)
      throws IOException, InterruptedException {
    EventLoop loop = loops.next();
    return Sockets.bind(
        loop,
        address,
        context.config(),
        new Routes(context),
        new DeferredAcks(inbound::hasOpenBiStreams),
        QuicCodecs.server(tls, context, inbound, loop));
  }

  /// Closes the sockets. Does nothing if the transport that [#listen] returned has already closed
  /// them.
  @Override
  public void close() {
    QuicTransport.stop(loops, clients);
  }
}
