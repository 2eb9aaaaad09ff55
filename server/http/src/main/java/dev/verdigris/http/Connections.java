package dev.verdigris.http;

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

/// Every open connection and every request under way: counts them, closes idle ones, and lets all
/// end when the server closes.
///
/// Safe for any thread; the [Use] of a connection belongs to its event loop.
final class Connections {
  private static final AttributeKey<Use> USE = AttributeKey.valueOf(Connections.class, "use");

  /// How a connection is used.
  private static final class Use {
    private int exchanges;
    private long idleSinceNanos = System.nanoTime();
  }

  private final TransportLimits limits;
  private final Backlog backlog;
  private final AtomicInteger openCount = new AtomicInteger();
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Set<ActiveExchange> underWay = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private volatile boolean draining;

  /// @param backlog of all clients
  Connections(TransportLimits limits, Backlog backlog) {
    this.limits = limits;
    this.backlog = backlog;
  }

  Backlog backlog() {
    return backlog;
  }

  /// Counts a new connection.
  ///
  /// @return false if there are too many; then it must be closed
  boolean admit(Channel connection) {
    if (openCount.incrementAndGet() > limits.connectionsMax() || draining) {
      openCount.decrementAndGet();
      return false;
    }
    connection.attr(USE).set(new Use());
    open.add(connection);
    connection.closeFuture().addListener(_ -> openCount.decrementAndGet());
    return true;
  }

  int openCount() {
    return openCount.get();
  }

  /// Notes a request. On the event loop of its connection.
  ///
  /// @param channel the connection, or the stream of one
  void began(Channel channel, Exchange exchange) {
    use(channel).exchanges++;
    underWay.add(exchange);
    if (draining) {
      exchange.closeAfter();
    }
  }

  /// Notes that a request is answered but for the events that follow.
  void goesOn(Exchange exchange, EventFlow flow) {
    underWay.add(flow);
    underWay.remove(exchange);
    if (draining) {
      flow.closeAfter();
    }
  }

  /// To be called once a second.
  void tick() {
    underWay.forEach(ActiveExchange::tick);
  }

  /// Notes the end of one. On the event loop of its connection.
  void ended(Channel channel, ActiveExchange running) {
    Use use = use(channel);
    use.exchanges--;
    use.idleSinceNanos = System.nanoTime();
    underWay.remove(running);
    if (!draining) {
      return; // nobody waits for it
    }
    lock.lock();
    try {
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Closes connections that had no request for too long. To be called now and then.
  void closeIdle() {
    closeUnused(limits.idleTimeout().toNanos());
  }

  /// Takes no new connection. Each request is the last of its connection from now on.
  void admitNoMore() {
    draining = true;
  }

  /// Lets what is under way end, and what is just coming, and closes everything. To be called
  /// after [#admitNoMore].
  void drain() {
    underWay.forEach(ActiveExchange::closeAfter);
    open.newCloseFuture().awaitUninterruptibly(limits.shutdownGrace().toMillis());
    closeUnused(0);
    awaitEnd(limits.drainTimeout());
    underWay.forEach(ActiveExchange::abort);
    open.close().awaitUninterruptibly(1_000);
  }

  private void closeUnused(long idleNanos) {
    for (Channel connection : open) {
      connection
          .eventLoop()
          .execute(
              () -> {
                Use use = use(connection);
                if (use.exchanges == 0 && System.nanoTime() - use.idleSinceNanos >= idleNanos) {
                  var _ = connection.close(); // HTTP/2 says goodbye first
                }
              });
    }
  }

  private void awaitEnd(Duration patience) {
    lock.lock();
    try {
      long left = patience.toNanos();
      while (!underWay.isEmpty() && left > 0) {
        left = ended.awaitNanos(left);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  private static Use use(Channel channel) {
    Channel connection = channel.hasAttr(USE) ? channel : channel.parent();
    return connection.attr(USE).get();
  }
}
