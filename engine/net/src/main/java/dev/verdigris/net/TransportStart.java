package dev.verdigris.net;

import dev.verdigris.net.tls.TlsIdentity;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.codec.quic.Quic;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A transport that does not listen yet: all that takes long is done, and no peer knows of it.
public final class TransportStart implements AutoCloseable {
  /// Sockets that outgoing connections are spread over when the client port is free to choose.
  private static final int CLIENT_SOCKETS = 2;

  private final TransportContext shared;
  private final TlsContexts tls;
  private final EventLoopGroup loops;
  private final List<Channel> clients; // the sockets that we dial from

  private TransportStart(
      TransportContext shared, TlsContexts tls, EventLoopGroup loops, List<Channel> clients) {
    this.shared = shared;
    this.tls = tls;
    this.loops = loops;
    this.clients = clients;
  }

  /// Binds the sockets for dialling.
  ///
  /// @throws IOException if an address cannot be bound, or if QUIC's native library does not load
  ///     on this platform
  public static TransportStart begin(
      TransportConfig config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    if (!QuicTransport.isAvailable()) {
      throw new IOException("QUIC does not load on this platform", Quic.unavailabilityCause());
    }
    var shared = new TransportContext(config, handler, new Counters(), new ThrottledLog());
    int sockets = config.clientBindAddress().getPort() == 0 ? CLIENT_SOCKETS : 1;
    EventLoopGroup loops =
        new MultiThreadIoEventLoopGroup(
            Math.min(1 + sockets, threadsMax()),
            new DefaultThreadFactory("quic", true),
            MillisecondIoHandler.factory());
    try {
      var tls = new TlsContexts(identity, shared);
      var clients = new ArrayList<Channel>();
      for (int i = 0; i < sockets; i++) {
        clients.add(
            Sockets.bind(
                loops, config.clientBindAddress(), config, QuicCodecs.dialling(tls, shared)));
      }
      return new TransportStart(shared, tls, loops, List.copyOf(clients));
    } catch (IOException | InterruptedException | RuntimeException e) {
      QuicTransport.stop(loops);
      throw e;
    }
  }

  /// Half of the processors. A message makes each socket's thread wake up, for itself or for its
  /// acknowledgement; where sockets share a thread, one wake-up often serves several.
  private static int threadsMax() {
    return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  /// Binds the sockets that peers dial, and takes what they send.
  ///
  /// @throws IOException if an address cannot be bound
  public QuicTransport listen() throws IOException, InterruptedException {
    TransportConfig config = shared.config();
    var inbound = new Inbound(shared);
    try {
      var listeners =
          Listeners.open(
              config.bindAddress(), // last: it starts a thread
              address ->
                  Sockets.bind(
                      loops,
                      address,
                      shared.config(),
                      new DelayedAcks(inbound::hasConversations, System::nanoTime),
                      QuicCodecs.listening(tls, shared, inbound)),
              () -> HostAddresses.nowAnd(config.knownAs()));
      return new QuicTransport(shared, tls, loops, inbound, listeners, clients);
    } catch (IOException | InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Closes the sockets, unless the transport has them now and has done so.
  @Override
  public void close() {
    QuicTransport.stop(loops);
  }
}
