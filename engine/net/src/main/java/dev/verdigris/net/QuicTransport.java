package dev.verdigris.net;

import dev.verdigris.net.tls.TlsIdentity;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.quic.Quic;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Exchanges bytes with other nodes over QUIC.
///
/// Each pair of nodes uses up to two connections, one per direction. A node sends on the connection
/// that it opened, and only reads from inbound connections, except for responses on bidirectional
/// streams and to datagrams. There is at most one outbound connection per remote address; the first
/// send opens it, later sends share it, and it is closed when it is no longer used.
///
/// If a peer does not respond over UDP, the same packets are sent over TCP; see [#tcpPort].
///
/// Only [#openBi] blocks. Data that cannot be sent is dropped and counted, as described in
/// [TransportLimits]. Thread-safe.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
public final class QuicTransport implements AutoCloseable {
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);

  private final TransportContext context;
  private final TlsContexts tls;
  private final EventLoopGroup loops;
  private final InboundConnections inbound;
  private final Listeners listeners;
  private final TcpPort tcpPort;
  private final List<Channel> clients;
  private final ConcurrentHashMap<InetSocketAddress, Peer> peers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  QuicTransport(
      TransportContext context,
      TlsContexts tls,
      EventLoopGroup loops,
      InboundConnections inbound,
      Listeners listeners,
      List<Channel> clients) {
    this.context = context;
    this.tls = tls;
    this.loops = loops;
    this.inbound = inbound;
    this.listeners = listeners;
    this.tcpPort = new TcpPort(context, listeners);
    this.clients = clients;
    if (!listeners.address().getAddress().isAnyLocalAddress()) {
      context.setAdvertised(listeners.address());
    }
    var unused = context.times().keepAliveLimit();
    loops
        .next()
        .scheduleWithFixedDelay(
            () -> {
              peers.values().removeIf(peer -> peer.retire(unused));
              context.dialTimeouts().retain(peers.keySet());
            },
            SWEEP_INTERVAL.toSeconds(),
            SWEEP_INTERVAL.toSeconds(),
            TimeUnit.SECONDS);
  }

  /// Returns whether the native QUIC library loads on this platform. The first call loads it.
  public static boolean isAvailable() {
    return Quic.isAvailable();
  }

  /// Binds the sockets and starts listening.
  ///
  /// @throws IOException if an address cannot be bound, or the native QUIC library does not load on
  ///     this platform
  public static QuicTransport start(
      TransportConfig config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return PreparedTransport.prepare(config, identity, handler).listen();
  }

  /// Uses other certificates for future handshakes, and closes the established connections whose
  /// peers the new CAs and revocation lists would reject. The others stay open.
  public void setIdentity(TlsIdentity identity) {
    tls.setIdentity(identity);
    if (!closed) {
      inbound.revalidate();
      peers.values().forEach(Peer::revalidate);
    }
  }

  /// Returns whether this node rejected the certificate at `address`, and has not accepted one
  /// there since.
  public boolean hasRejectedCertificateOf(InetSocketAddress address) {
    return context.trust().isRejected(address);
  }

  /// Returns whether inbound connections are unauthenticated, and [#hasRejectedCertificateOf] is
  /// true for some port of `host`.
  public boolean mayAdmitRejectedPeerFrom(InetAddress host) {
    return !context.trust().policy().requiresClientCertificates()
        && context.trust().hasRejectedPeerAt(host);
  }

  /// Enables or disables compressed frames. Each connection negotiates this in its handshake, so
  /// outbound connections are reopened now, and inbound ones change when the peer reconnects.
  public void setCompression(boolean enabled) {
    tls.setCompression(enabled);
    peers.values().forEach(Peer::reconnect);
  }

  /// Applies the packet size and timeouts of `other`. Each connection negotiates them in its
  /// handshake, so all connections are closed, and reopened by the next sender.
  public void reconfigure(TransportConfig other) {
    TransportConfig next = context.config().withReloadableSettingsOf(other);
    context.setConfig(next);
    clients.forEach(socket ->
        Sockets.reconfigure(socket, next, QuicCodecs.client(tls, context, socket.eventLoop())));
    listeners.forEach(socket ->
        Sockets.reconfigure(
            socket, next, QuicCodecs.server(tls, context, inbound, socket.eventLoop())));
  }

  /// Passes the packets that arrive at the sockets that are open now through `filter`.
  public void filterPackets(PacketFilter filter) {
    clients.forEach(socket -> socket.pipeline().addFirst(new PacketFilterHandler(filter)));
    listeners.forEach(socket -> socket.pipeline().addFirst(new PacketFilterHandler(filter)));
  }

  /// Returns one of the transport's event loops, for tasks that mostly process messages from peers.
  /// Tasks must not block. The loop stops with the transport.
  public ScheduledExecutorService eventLoop() {
    return loops.next();
  }

  /// Returns the configured listening address with the port that was actually bound.
  public InetSocketAddress localAddress() {
    return listeners.address();
  }

  /// Returns the listener for peers that cannot reach this node over UDP. It is closed at first, so
  /// that the node's other listeners can be bound before it.
  public TcpPort tcpPort() {
    return tcpPort;
  }

  /// Returns the connected peers that respond only over TCP.
  public List<InetSocketAddress> peersWithoutUdp() {
    return List.copyOf(context.udpBlocked());
  }

  /// Returns the peers that this node can dial, but whose dials to this node keep timing out.
  public List<InetSocketAddress> peersUnableToDial() {
    return context.dialTimeouts().reporters(System.nanoTime());
  }

  /// Sets the address at which peers dial this node, if it is not the [#localAddress]. Peers can
  /// then respond on the connections that this node opens.
  public void advertise(InetSocketAddress address) {
    context.setAdvertised(address);
  }

  /// Sends one datagram on the outbound connection, best effort. Never blocks.
  ///
  /// @param payload at least one byte; must not be modified afterwards. A payload above
  ///     [TransportConfig#datagramBytesMax] is dropped if it exceeds the path MTU
  public void sendDatagram(InetSocketAddress to, byte[] payload) {
    if (payload.length == 0) {
      throw new IllegalArgumentException("a datagram must not be empty");
    }
    if (!withPeer(to, peer -> peer.sendDatagram(payload))) {
      context.counters().datagramsDropped.increment();
    }
  }

  /// Like [#sendDatagram], but uses the connection on which the recipient's latest datagram has
  /// arrived, so that it needs no handshake. A probe must not be sent this way: it would succeed
  /// although this node cannot connect to the recipient.
  public void sendResponse(InetSocketAddress to, byte[] payload) {
    if (payload.length == 0 || !sendOnReturnPath(to, payload)) {
      sendDatagram(to, payload);
    }
  }

  private boolean sendOnReturnPath(InetSocketAddress to, byte[] payload) {
    InboundConnection returnPath = context.returnPaths().find(to);
    if (returnPath == null
        || closed
        || payload.length > TransportConfig.MTU_BYTES_MIN - TransportConfig.DATAGRAM_OVERHEAD_BYTES
        || context.trust().isRejected(to)) {
      return false;
    }
    Peer peer = peers.get(to);
    if (peer != null) {
      peer.dialIfUnreachable();
    }
    return returnPath.respond(payload);
  }

  /// Sends one unidirectional message. It arrives completely or not at all, in any order relative
  /// to other messages. Never blocks.
  ///
  /// @param frames each 1 to [TransportLimits#uniFrameBytes] bytes; must not be modified afterwards
  public void sendUni(InetSocketAddress to, byte[]... frames) {
    sendUni(to, false, frames);
  }

  /// Like [#sendUni], but every other message for the peer goes first.
  public void sendBulk(InetSocketAddress to, byte[] frame) {
    sendUni(to, true, frame);
  }

  /// Returns how long the oldest message for a peer has waited or, if that is longer, how long all will take to send.
  public Duration queueDelay(InetSocketAddress to) {
    Peer peer = peers.get(to);
    return Duration.ofNanos(peer == null ? 0 : peer.outbox().queueDelayNanos(System.nanoTime()));
  }

  private void sendUni(InetSocketAddress to, boolean isBulk, byte[]... frames) {
    int bytes = 0;
    for (byte[] frame : frames) {
      if (frame.length == 0 || frame.length > context.limits().uniFrameBytes()) {
        throw new IllegalArgumentException(
            "the frame is empty or too large: " + frame.length + " bytes");
      }
      bytes = Math.addExact(bytes, FrameReader.PREFIX_BYTES + frame.length);
    }
    if (bytes == 0) {
      throw new IllegalArgumentException("a message must have at least one frame");
    }
    var message = new Outbox.Message(List.of(frames), bytes, isBulk, System.nanoTime());
    if (!withPeer(to, peer -> peer.sendMessage(message))) {
      context.counters().countUniDropped(bytes);
    }
  }

  /// Opens a bidirectional stream, connecting first if necessary. Blocks for at most `timeout`, and
  /// is meant for virtual threads.
  ///
  /// @throws IOException if the peer cannot be reached in time
  public BiStream openBi(InetSocketAddress to, Duration timeout)
      throws IOException, InterruptedException {
    var request = new CompletableFuture<BiStream>();
    if (!withPeer(to, peer -> peer.open(request))) {
      throw new IOException(closed ? "the transport is closed" : "too many peers");
    }
    return awaitOpened(request, to, timeout);
  }

  static BiStream awaitOpened(
      CompletableFuture<BiStream> request, InetSocketAddress to, Duration timeout)
      throws IOException, InterruptedException {
    try {
      return request.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      if (request.cancel(false)) {
        throw new SocketTimeoutException("could not open a stream to " + to + " within " + timeout);
      }
      // It succeeded or failed just as the timeout expired.
      if (request.isCompletedExceptionally()) {
        throw new IOException("could not open a stream to " + to, request.exceptionNow());
      }
      return request.resultNow();
    } catch (InterruptedException e) {
      if (!request.cancel(false) && !request.isCompletedExceptionally()) {
        request.join().reset();
      }
      throw e;
    } catch (ExecutionException e) {
      throw new IOException("could not open a stream to " + to, e.getCause());
    }
  }

  /// Ends the backoff for an address, because the node there is known to be alive.
  public void retryNow(InetSocketAddress address) {
    Peer peer = peers.get(address);
    if (peer != null && !closed) {
      peer.retryNow();
    }
  }

  /// Like [#reconnect], but keeps a connection that was established after the node had stopped responding.
  /// A node that returns from a partition also looks restarted.
  public void onPeerRestarted(InetSocketAddress address) {
    Peer peer = peers.get(address);
    if (peer != null && !closed) {
      peer.onPeerRestarted();
    }
  }

  /// Closes the connection to an address, because it may be dead. Otherwise data would be sent on it
  /// until it times out.
  public void reconnect(InetSocketAddress address) {
    Peer peer = peers.get(address);
    if (peer != null && !closed) {
      peer.reconnect();
    }
  }

  /// Returns the smallest round-trip time measured on the current or last connection to `address`.
  public Optional<Duration> minRtt(InetSocketAddress address) {
    Peer peer = peers.get(address);
    long nanos = peer == null ? 0 : peer.minRttNanos();
    return nanos == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(nanos));
  }

  /// Returns whether the node at `address` accepts compressed frames; false until a connection has
  /// negotiated that.
  public boolean acceptsCompression(InetSocketAddress address) {
    Peer peer = peers.get(address);
    return peer != null && peer.acceptsCompression();
  }

  /// Returns a snapshot of the counters.
  public TransportStats stats() {
    return context.counters().snapshot();
  }

  /// Shuts down gracefully: rejects new data, waits for sent data to arrive, notifies every peer,
  /// ends the bidirectional streams and closes the sockets. Blocks for at most about three times
  /// [TransportTimes#drainTimeout].
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      var closing = new ArrayList<Future<Void>>();
      peers.values().forEach(peer -> closing.add(peer.close()));
      for (var each : closing) {
        each.await(2 * context.times().drainTimeout().toMillis());
      }
      inbound.close();
      listeners.close(context.times().drainTimeout());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // close the rest without waiting
    }
    tcpPort.close();
    stop(loops, clients);
  }

  /// Closes the sockets explicitly, because an event loop that is busy when it is stopped ends
  /// without closing them.
  static void stop(EventLoopGroup loops, List<Channel> sockets) {
    for (Channel socket : sockets) {
      if (socket.isOpen()) {
        var _ = socket.close().awaitUninterruptibly(2, TimeUnit.SECONDS);
      }
    }
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }

  /// Applies `action` to the peer at `to`, and retries if the peer was retired in the meantime.
  /// Returns false if the transport is closed or the peer limit is reached.
  private boolean withPeer(InetSocketAddress to, Predicate<Peer> action) {
    while (!closed) {
      Peer peer = peer(to);
      if (peer == null) {
        return false;
      }
      if (action.test(peer)) {
        return true;
      }
      peers.remove(to, peer);
    }
    return false;
  }

  private @Nullable Peer peer(InetSocketAddress to) {
    Peer known = peers.get(to);
    if (known != null) {
      return known;
    }
    if (to.isUnresolved()) {
      throw new IllegalArgumentException("unresolved address: " + to);
    }
    if (peers.size() >= context.limits().peers()) {
      return null;
    }
    return peers.computeIfAbsent(to, address -> new Peer(context, address, client(address)));
  }

  private Channel client(InetSocketAddress address) {
    return clients.get(Math.floorMod(address.hashCode(), clients.size()));
  }
}
