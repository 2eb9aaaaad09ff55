package dev.verdigris.listener;

import dev.verdigris.component.sockets.FreezeDetector;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// An accepted connection. It is idle while no request is active on it. Confined to its event loop.
///
/// Input that has waited during a restart or a pause is discarded if the client has closed the
/// connection since. That client may have written newer values on another node.
public final class ClientChannel extends NioSocketChannel {
  /// How long after it was accepted a connection is expected to carry a request.
  private static final Duration FIRST_REQUEST_WAIT_MAX = Duration.ofMillis(250);

  /// How far a read looks ahead for the end of the input. This is Linux's initial receive buffer.
  private static final int READ_AHEAD_BYTES_MAX = 128 * 1024;

  private static final int END_OF_INPUT = -1;

  private final FreezeDetector pauses;
  private final long acceptedNanos = System.nanoTime();
  private final CountDownLatch firstRequest = new CountDownLatch(1);
  private int activeRequests;
  private long idleSinceNanos = System.nanoTime();
  private boolean isInputDelayed;

  private ClientChannel(Acceptor parent, SocketChannel socket) {
    super(parent, socket);
    this.pauses = parent.pauses;
    this.isInputDelayed = parent.hasInitialBacklog;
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
    isInputDelayed &= activeRequests > 0;
    resetIdleTime();
  }

  public void resetIdleTime() {
    idleSinceNanos = System.nanoTime();
  }

  /// Returns whether the current input may have waited during a restart or a pause.
  public boolean isInputDelayed() {
    return isInputDelayed;
  }

  @Override
  protected int doReadBytes(ByteBuf buffer) throws Exception {
    isInputDelayed |= pauses.hasJustResumed(System.nanoTime());
    if (!isInputDelayed) {
      return super.doReadBytes(buffer);
    }
    if (readAhead(buffer)) {
      return buffer.readableBytes();
    }
    buffer.clear();
    return END_OF_INPUT;
  }

  /// Reads what has arrived, and returns whether the connection is still open after it. A longer
  /// request takes several calls, and is truncated if the last one returns false.
  private boolean readAhead(ByteBuf buffer) throws Exception {
    try {
      int count;
      do {
        count = super.doReadBytes(buffer.ensureWritable(1));
      } while (count > 0 && (buffer.readableBytes() < READ_AHEAD_BYTES_MAX || !hasUnreadBytes()));
      return count != END_OF_INPUT;
    } catch (IOException _) {
      return false; // The client has reset the connection.
    }
  }

  private boolean hasUnreadBytes() throws IOException {
    return javaChannel().socket().getInputStream().available() > 0;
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
    private final FreezeDetector pauses;

    /// Whether the queue may still have connections from before this channel began to accept.
    private boolean hasInitialBacklog = true;

    Acceptor(ServerSocketChannel socket, FreezeDetector pauses) {
      super(socket);
      this.pauses = pauses;
    }

    /// Netty calls this before the first batch of connections, and after each.
    @Override
    protected void doBeginRead() throws Exception {
      hasInitialBacklog = hasInitialBacklog && hasQueuedConnection();
      super.doBeginRead();
    }

    private boolean hasQueuedConnection() {
      try (Selector selector = Selector.open()) {
        javaChannel().register(selector, SelectionKey.OP_ACCEPT);
        return selector.selectNow() > 0;
      } catch (IOException _) {
        return true; // There is no free descriptor. An exception would close the listener.
      }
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
