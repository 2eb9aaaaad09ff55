package dev.verdigris.listener;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// An accepted connection. It is idle while no request is active on it. Confined to its event loop.
public final class ClientChannel extends NioSocketChannel {
  /// How long after it was accepted a connection is expected to carry a request.
  private static final Duration FIRST_REQUEST_WAIT_MAX = Duration.ofMillis(250);

  private final long acceptedNanos = System.nanoTime();
  private final CountDownLatch firstRequest = new CountDownLatch(1);
  private int activeRequests;
  private long idleSinceNanos = System.nanoTime();

  private ClientChannel(Channel parent, SocketChannel socket) {
    super(parent, socket);
  }

  /// Returns the connection of a channel that is either a connection or an HTTP/2 stream.
  public static ClientChannel of(Channel channel) {
    return channel instanceof ClientChannel connection
        ? connection
        : (ClientChannel) channel.parent();
  }

  /// Returns the JDK's socket, for writes that bypass the event loop.
  public SocketChannel socket() {
    return javaChannel();
  }

  /// Suspends the idle timeout until the matching [#endRequest].
  public void beginRequest() {
    activeRequests++;
    firstRequest.countDown();
  }

  public void endRequest() {
    activeRequests--;
    resetIdleTime();
  }

  public void resetIdleTime() {
    idleSinceNanos = System.nanoTime();
  }

  /// Lets a client that has just connected send its request. Clients retry a request on a reused
  /// connection that was closed, but not on a new one. Call this outside the event loop.
  void awaitFirstRequest() {
    long remainingNanos = acceptedNanos + FIRST_REQUEST_WAIT_MAX.toNanos() - System.nanoTime();
    try {
      var _ = firstRequest.await(remainingNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  void closeIfIdleFor(Duration timeout) {
    if (activeRequests == 0 && System.nanoTime() - idleSinceNanos >= timeout.toNanos()) {
      var _ = close(); // HTTP/2 sends GOAWAY first.
    }
  }

  /// A listening socket whose connections are [ClientChannel]s.
  static final class Acceptor extends NioServerSocketChannel {
    Acceptor(ServerSocketChannel socket) {
      super(socket);
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws IOException {
      SocketChannel socket = javaChannel().accept();
      if (socket == null) {
        return 0;
      }
      try {
        accepted.add(new ClientChannel(this, socket));
        return 1;
      } catch (RuntimeException failure) {
        socket.close();
        throw failure;
      }
    }
  }
}
