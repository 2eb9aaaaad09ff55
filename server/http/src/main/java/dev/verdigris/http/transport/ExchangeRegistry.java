package dev.verdigris.http.transport;

import dev.verdigris.listener.ClientChannel;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Tracks the active requests, and drains them at shutdown. Thread-safe.
public final class ExchangeRegistry {
  private final WriteBacklog backlog;
  private final Set<ActiveExchange> active = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private volatile boolean draining;

  /// @param backlog the write backlog shared by all clients
  public ExchangeRegistry(WriteBacklog backlog) {
    this.backlog = backlog;
  }

  WriteBacklog backlog() {
    return backlog;
  }

  /// Registers a request. Must be called on the event loop of its connection.
  ///
  /// @param channel the connection or HTTP/2 stream
  void register(Channel channel, Exchange exchange) {
    ClientChannel.of(channel).beginRequest();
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
    ClientChannel.of(channel).endRequest();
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

  /// From now on, each request is the last one on its connection.
  public void disableKeepAlive() {
    draining = true;
  }

  /// Makes each active request the last one on its connection, and ends the event streams.
  void closeAfterResponses() {
    active.forEach(ActiveExchange::closeAfterResponse);
  }

  /// Waits for the active requests to finish, and aborts those that take longer than `timeout`.
  void drain(Duration timeout) {
    awaitEnd(timeout);
    active.forEach(ActiveExchange::abort);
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
}
