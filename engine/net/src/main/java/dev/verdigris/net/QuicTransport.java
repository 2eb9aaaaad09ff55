package dev.verdigris.net;

import dev.verdigris.net.tls.TlsIdentity;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.quic.Quic;
import io.netty.util.concurrent.Future;
import java.io.IOException;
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
/// Every pair of nodes uses up to two connections, one per direction: what we send goes over the
/// connection we opened, and connections that peers opened are only read from, except for replies
/// within a conversation. There is at most one outgoing connection per remote address; it is opened
/// by the first send and shared by all that follow.
///
/// Nothing but [#openBi] blocks. What cannot be sent is dropped and counted, as [TransportLimits]
/// says. All methods may be called by any thread.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also ends the channel, which is seen
public final class QuicTransport implements AutoCloseable {
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);

  private final TransportContext shared;
  private final TlsContexts tls;
  private final EventLoopGroup loops;
  private final Inbound inbound;
  private final Listeners listeners;
  private final List<Channel> clients;
  private final ConcurrentHashMap<InetSocketAddress, Peer> peers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  QuicTransport(
      TransportContext shared,
      TlsContexts tls,
      EventLoopGroup loops,
      Inbound inbound,
      Listeners listeners,
      List<Channel> clients) {
    this.shared = shared;
    this.tls = tls;
    this.loops = loops;
    this.inbound = inbound;
    this.listeners = listeners;
    this.clients = clients;
    var unused = shared.times().unused();
    loops
        .next()
        .scheduleWithFixedDelay(
            () -> peers.values().removeIf(peer -> peer.retire(unused)),
            SWEEP_INTERVAL.toSeconds(),
            SWEEP_INTERVAL.toSeconds(),
            TimeUnit.SECONDS);
  }

  /// Whether QUIC's native library loads on this platform. The first call loads it.
  public static boolean isAvailable() {
    return Quic.isAvailable();
  }

  /// Binds the sockets and begins to listen.
  ///
  /// @throws IOException if an address cannot be bound, or if QUIC's native library does not load
  ///     on this platform
  public static QuicTransport start(
      TransportConfig config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return TransportStart.begin(config, identity, handler).listen();
  }

  /// Shows and accepts other certificates from now on. Connections that are up stay so.
  public void use(TlsIdentity identity) {
    tls.use(identity);
  }

  /// Whether frames may be packed from now on, which each connection agrees on when it is made:
  /// ours are made anew, those of peers when they end.
  public void takePacked(boolean packed) {
    tls.takePacked(packed);
    peers.values().forEach(Peer::renew);
  }

  /// Takes the size of packets and the timeouts of `other`, which each connection agrees on when
  /// it is made: all that are up are closed, and made anew by whoever has something to send.
  public void tune(TransportConfig other) {
    TransportConfig next = shared.config().tunedAs(other);
    shared.use(next);
    clients.forEach(socket -> Sockets.reuse(socket, next, QuicCodecs.dialling(tls, shared)));
    listeners.forEach(
        socket -> Sockets.reuse(socket, next, QuicCodecs.listening(tls, shared, inbound)));
  }

  /// One of the threads that speak with peers, for work that is mostly about what they send. It
  /// must not be blocked, and ends with the transport.
  public ScheduledExecutorService eventLoop() {
    return loops.next();
  }

  /// Where peers dial us, as configured; the real port if 0 was asked for.
  public InetSocketAddress localAddress() {
    return listeners.address();
  }

  /// Sends one datagram, best effort. Never blocks.
  ///
  /// @param payload at least one byte; above [TransportConfig#datagramBytesMax] it is dropped
  ///     where the path does not carry it. Must not be changed afterwards
  public void sendDatagram(InetSocketAddress to, byte[] payload) {
    if (payload.length == 0) {
      throw new IllegalArgumentException("an empty datagram says nothing");
    }
    if (!with(to, peer -> peer.sendDatagram(payload))) {
      shared.counters().datagramsDropped.increment();
    }
  }

  /// Sends one one-way message: it arrives whole or not at all, in no order with others. Never
  /// blocks.
  ///
  /// @param frames each 1 to [TransportLimits#uniFrameBytes] bytes; must not be changed
  ///     afterwards
  public void sendUni(InetSocketAddress to, byte[]... frames) {
    int bytes = 0;
    for (byte[] frame : frames) {
      if (frame.length == 0 || frame.length > shared.limits().uniFrameBytes()) {
        throw new IllegalArgumentException("frame of " + frame.length + " bytes");
      }
      bytes = Math.addExact(bytes, FrameReader.PREFIX_BYTES + frame.length);
    }
    if (bytes == 0) {
      throw new IllegalArgumentException("a message without frames says nothing");
    }
    var message = new Outbox.Message(List.of(frames), bytes);
    if (!with(to, peer -> peer.sendMessage(message))) {
      shared.counters().uniDropped(bytes);
    }
  }

  /// Opens a conversation, dialling first if need be. Blocks for at most `timeout`; meant for
  /// virtual threads.
  ///
  /// @throws IOException if the peer cannot be reached in time
  public BiStream openBi(InetSocketAddress to, Duration timeout)
      throws IOException, InterruptedException {
    var request = new CompletableFuture<BiStream>();
    if (!with(to, peer -> peer.open(request))) {
      throw new IOException(closed ? "the transport is closed" : "too many peers");
    }
    try {
      return request.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      if (request.cancel(false)) {
        throw new SocketTimeoutException("no conversation with " + to + " in " + timeout);
      }
      return request.join(); // it came in the same moment
    } catch (InterruptedException e) {
      if (!request.cancel(false) && !request.isCompletedExceptionally()) {
        request.join().reset();
      }
      throw e;
    } catch (ExecutionException e) {
      throw new IOException("no conversation with " + to, e.getCause());
    }
  }

  /// Ends the backoff of an address: the caller has news that the node there lives.
  public void retryNow(InetSocketAddress address) {
    Peer peer = peers.get(address);
    if (peer != null && !closed) {
      peer.retryNow();
    }
  }

  /// Drops the connection to an address: the caller has news that the node there has restarted
  /// since. Otherwise it would be written to until its silence is noticed.
  public void renew(InetSocketAddress address) {
    Peer peer = peers.get(address);
    if (peer != null && !closed) {
      peer.renew();
    }
  }

  /// The smallest round-trip time measured on the current or else the last connection to
  /// `address`.
  public Optional<Duration> minRtt(InetSocketAddress address) {
    Peer peer = peers.get(address);
    long nanos = peer == null ? 0 : peer.minRttNanos();
    return nanos == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(nanos));
  }

  /// Whether the node at `address` reads packed frames. False until a connection has shown it.
  public boolean takesPacked(InetSocketAddress address) {
    Peer peer = peers.get(address);
    return peer != null && peer.takesPacked();
  }

  /// The counters now.
  public TransportStats stats() {
    return shared.counters().snapshot();
  }

  /// Stops in good order: takes nothing new, lets what was sent arrive, tells every peer, ends
  /// the
  /// conversations and closes the sockets. Blocks for at most about three times
  /// [TransportTimes#drain].
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      var leaving = new ArrayList<Future<Void>>();
      peers.values().forEach(peer -> leaving.add(peer.close()));
      for (var each : leaving) {
        each.await(2 * shared.times().drain().toMillis());
      }
      inbound.close();
      listeners.close(shared.times().drain());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // close what is left without waiting
    }
    stop(loops);
  }

  static void stop(EventLoopGroup loops) {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }

  /// Gives the peer at `to` to `action`, again if it was forgotten in between. False if we are
  /// closed or know too many peers.
  private boolean with(InetSocketAddress to, Predicate<Peer> action) {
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
    if (peers.size() >= shared.limits().peers()) {
      return null;
    }
    return peers.computeIfAbsent(to, address -> new Peer(shared, address, client(address)));
  }

  private Channel client(InetSocketAddress address) {
    return clients.get(Math.floorMod(address.hashCode(), clients.size()));
  }
}
