package dev.verdigris.http.transport;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Tracks all open connections and active requests. Enforces the connection limit, closes idle
/// connections, and drains requests at shutdown.
///
/// Thread-safe. The [Usage] of a connection is confined to its event loop.
public final class ConnectionRegistry {
  private static final AttributeKey<Usage> USAGE =
      AttributeKey.valueOf(ConnectionRegistry.class, "use");

  /// The number of active requests on a connection, and when it became idle.
  private static final class Usage {
    private int exchanges;
    private long idleSinceNanos = System.nanoTime();
  }

  private final TransportLimits limits;
  private final WriteBacklog backlog;
  private final AtomicInteger openCount = new AtomicInteger();
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Set<ActiveExchange> active = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private volatile boolean draining;

  /// @param backlog the write backlog shared by all clients
  public ConnectionRegistry(TransportLimits limits, WriteBacklog backlog) {
    this.limits = limits;
    this.backlog = backlog;
  }

  WriteBacklog backlog() {
    return backlog;
  }

  /// Registers a new connection.
  ///
  /// @return false if the limit is reached or the server is shutting down; the caller must then
  ///     close the connection
  boolean admit(Channel connection) {
    if (openCount.incrementAndGet() > limits.connectionsMax() || draining) {
      openCount.decrementAndGet();
      return false;
    }
    connection.attr(USAGE).set(new Usage());
    open.add(connection);
    connection.closeFuture().addListener(_ -> openCount.decrementAndGet());
    return true;
  }

  public int openCount() {
    return openCount.get();
  }

  /// Registers a request. Must be called on the event loop of its connection.
  ///
  /// @param channel the connection or HTTP/2 stream
  void register(Channel channel, Exchange exchange) {
    usage(channel).exchanges++;
    active.add(exchange);
    if (draining) {
      exchange.closeAfterResponse();
    }
  }

  /// Replaces a handled request with the event stream that continues its response.
  void continueAsStream(Exchange exchange, EventSender flow) {
    active.add(flow);
    active.remove(exchange);
    if (draining) {
      flow.closeAfterResponse();
    }
  }

  /// Must be called once per second.
  public void tick() {
    active.forEach(ActiveExchange::tick);
  }

  /// Unregisters a finished request. Must be called on the event loop of its connection.
  void unregister(Channel channel, ActiveExchange exchange) {
    Usage usage = usage(channel);
    usage.exchanges--;
    usage.idleSinceNanos = System.nanoTime();
    active.remove(exchange);
    if (!draining) {
      return; // Only drain() waits for the signal.
    }
    lock.lock();
    try {
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Closes connections that have exceeded the idle timeout. Must be called periodically.
  public void closeIdle() {
    closeUnused(limits.idleTimeout().toNanos());
  }

  /// Rejects new connections. From now on, each request is the last one on its connection.
  public void stopAccepting() {
    draining = true;
  }

  /// Waits for active and newly arriving requests to finish, then closes all connections. Must be
  /// called after [#stopAccepting].
  public void drain() {
    active.forEach(ActiveExchange::closeAfterResponse);
    open.newCloseFuture().awaitUninterruptibly(limits.shutdownGrace().toMillis());
    closeUnused(0);
    awaitEnd(limits.drainTimeout());
    active.forEach(ActiveExchange::abort);
    open.close().awaitUninterruptibly(1_000);
  }

  private void closeUnused(long idleNanos) {
    for (Channel connection : open) {
      connection
          .eventLoop()
          .execute(
              () -> {
                Usage usage = usage(connection);
                if (usage.exchanges == 0 && System.nanoTime() - usage.idleSinceNanos >= idleNanos) {
                  var _ = connection.close(); // HTTP/2 sends GOAWAY first.
                }
              });
    }
  }

  private void awaitEnd(Duration timeout) {
    lock.lock();
    try {
      long remainingNanos = timeout.toNanos();
      while (!active.isEmpty() && remainingNanos > 0) {
        remainingNanos = ended.awaitNanos(remainingNanos);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  private static Usage usage(Channel channel) {
    Channel connection = channel.hasAttr(USAGE) ? channel : channel.parent();
    return connection.attr(USAGE).get();
  }
}
