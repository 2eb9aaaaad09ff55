package dev.verdigris.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The TCP listener at the gossip address, at which peers open tunnels when UDP does not get
/// through. One other service can share it, because the first byte of a connection tells them apart.
/// Thread-safe.
public final class TcpPort {
  /// The limit of connections that are not authenticated yet. Further ones are closed immediately.
  static final int UNAUTHENTICATED_MAX = 256;

  static final int UNAUTHENTICATED_PER_HOST_MAX = 32;

  private static final System.Logger LOG = System.getLogger(TcpPort.class.getName());
  private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);

  /// A service that shares the port.
  @FunctionalInterface
  public interface Service {
    /// Takes ownership of a connection. Called on a virtual thread.
    ///
    /// @param consumed the bytes that were already read from it
    void accept(Socket socket, InputStream consumed) throws IOException;
  }

  /// Serves the connections that are no tunnels while no [Service] shares the port.
  @FunctionalInterface
  public interface Fallback {
    /// Called on a virtual thread. The connection counts as unauthenticated, and is closed afterwards.
    ///
    /// @param consumed the bytes that were already read from it
    void serve(Socket socket, InputStream consumed) throws IOException;
  }

  private record Listener(ServerSocketChannel socket, InetSocketAddress address, Thread thread) {}

  private final TransportContext context;
  private final Listeners udp;

  /// Only the accepting thread adds entries.
  private final Map<SocketChannel, InetAddress> unauthenticated = new ConcurrentHashMap<>();

  private final ChannelGroup tunnels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
  private @Nullable Listener listener; // guarded by this
  private volatile boolean acceptsTunnels;
  private volatile @Nullable Service service;
  private volatile @Nullable Fallback fallback;

  TcpPort(TransportContext context, Listeners udp) {
    this.context = context;
    this.udp = udp;
  }

  /// Starts to accept tunnels. If the port is in use, this is logged and not retried, because a retry
  /// could take the port from a program that is restarting.
  ///
  /// @return whether this node listens
  public synchronized boolean acceptTunnels() {
    acceptsTunnels = true;
    try {
      if (listener == null) {
        listen(udp.address());
      }
      return true;
    } catch (IOException failure) {
      logUnavailable(FailureReason.of(failure));
      return false;
    }
  }

  /// Returns whether a TCP listener at `address` would conflict with one at the gossip address.
  public boolean conflictsWith(InetSocketAddress address) {
    InetSocketAddress own = udp.address();
    return own.getPort() == address.getPort()
        && (own.getAddress().isAnyLocalAddress()
            || address.getAddress().isAnyLocalAddress()
            || own.getAddress().equals(address.getAddress()));
  }

  /// Listens at `address`, which [conflicts with][#conflictsWith] the gossip address, and passes all
  /// connections except tunnels to `next` until the result is closed.
  ///
  /// @throws IOException if the address cannot be bound
  public synchronized Closeable share(InetSocketAddress address, Service next) throws IOException {
    service = next;
    if (listener == null || !listener.address().equals(address)) {
      stopListening();
      try {
        listen(address);
      } catch (IOException failure) {
        service = null;
        if (acceptsTunnels) {
          acceptTunnels();
        }
        throw failure;
      }
    }
    return () -> service = null;
  }

  /// Sets or removes the fallback. Unlike [#share], this neither opens the port nor reserves it.
  public void setFallback(@Nullable Fallback next) {
    fallback = next;
  }

  /// Stops listening if another listener of this node needs the port for `address`.
  public synchronized void releaseFor(InetSocketAddress address) {
    if (listener != null && service == null && conflictsWith(address)) {
      stopListening();
      logUnavailable("another listener of this node uses the port");
    }
  }

  synchronized void close() {
    acceptsTunnels = false;
    stopListening();
    List.copyOf(unauthenticated.keySet()).forEach(TcpPort::closeQuietly);
    var _ = tunnels.close().awaitUninterruptibly(context.times().drainTimeout().toMillis());
  }

  private void logUnavailable(String reason) {
    LOG.log(
        Level.INFO,
        "not listening for peers on TCP, so they can reach this node only over UDP address={0}"
            + " reason={1}",
        udp.address(),
        reason);
  }

  private void listen(InetSocketAddress address) throws IOException {
    var socket = ServerSocketChannel.open();
    try {
      socket.bind(address, UNAUTHENTICATED_MAX);
    } catch (IOException failure) {
      socket.close();
      throw failure;
    }
    Thread thread = Thread.ofVirtual().name("gossip-tcp").start(() -> acceptConnections(socket));
    listener = new Listener(socket, address, thread);
  }

  /// Returns when the port is free.
  private void stopListening() {
    Listener open = listener;
    listener = null;
    if (open != null) {
      closeQuietly(open.socket());
      try {
        open.thread().join(); // the JDK releases the socket when its last user has returned
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void acceptConnections(ServerSocketChannel socket) {
    while (socket.isOpen()) {
      try {
        admit(socket.accept());
      } catch (IOException _) {
        if (socket.isOpen()) { // out of file descriptors
          LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
        }
      }
    }
  }

  private void admit(SocketChannel connection) {
    InetAddress host = connection.socket().getInetAddress();
    if (unauthenticated.size() >= UNAUTHENTICATED_MAX
        || Collections.frequency(unauthenticated.values(), host) >= UNAUTHENTICATED_PER_HOST_MAX) {
      context.counters().connectionsRefused.increment();
      closeQuietly(connection);
      return;
    }
    unauthenticated.put(connection, host);
    Thread.ofVirtual().name("gossip-tcp-client").start(() -> dispatch(connection, host));
  }

  private void dispatch(SocketChannel connection, InetAddress host) {
    try {
      Socket socket = connection.socket();
      socket.setSoTimeout(Math.toIntExact(context.times().connectTimeout().toMillis()));
      int first = socket.getInputStream().read();
      socket.setSoTimeout(0);
      Channel udpSocket = udp.socketAt(socket.getLocalAddress());
      Service other = service;
      Fallback last = fallback;
      if (first == Tunnel.FIRST_BYTE && acceptsTunnels && udpSocket != null) {
        startTunnel(connection, host, udpSocket);
        return;
      }
      if (first != Tunnel.FIRST_BYTE && first >= 0) {
        var consumed = new ByteArrayInputStream(new byte[] {(byte) first});
        if (other != null) {
          unauthenticated.remove(connection); // the service has its own limits
          other.accept(socket, consumed);
          return;
        } else if (last != null) {
          last.serve(socket, consumed);
        }
      }
    } catch (IOException | ChannelException _) {
      // The client was silent or has gone.
    }
    unauthenticated.remove(connection);
    closeQuietly(connection);
  }

  private void startTunnel(SocketChannel connection, InetAddress host, Channel udpSocket) {
    Runnable releaseSlot = () -> unauthenticated.remove(connection);
    var tunnel =
        new AcceptedTunnel(
            Routes.of(udpSocket), host, context.times().connectTimeout(), releaseSlot);
    var channel = new NioSocketChannel(connection);
    channel
        .pipeline()
        .addLast(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel registered) {
                var _ = registered.closeFuture().addListener(_ -> releaseSlot.run());
                tunnels.add(registered);
                tunnel.install(registered);
              }
            });
    var _ = udpSocket.eventLoop().register(channel);
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // The socket is released either way.
    }
  }
}
