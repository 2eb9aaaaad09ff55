package dev.verdigris.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A thread-safe pool of idle connections.
///
/// There is no background thread: expired connections are closed when other connections are taken
/// or returned. After the last request, some therefore stay open until the server closes them.
final class IdleConnections {
  /// The pool that all clients in the process share, because programs often create a client for a
  /// single request.
  ///
  /// Like the JDK's pool, it honors the system properties `http.keepAlive` and
  /// `http.maxConnections`. Servers keep idle connections for at least 5 seconds, so a shorter
  /// limit avoids reusing one just as the server closes it.
  static final IdleConnections GLOBAL =
      new IdleConnections(
          Boolean.parseBoolean(System.getProperty("http.keepAlive", "true"))
              ? Integer.getInteger("http.maxConnections", 64)
              : 0,
          Duration.ofSeconds(4));

  private record Idle(Connection connection, long sinceNanos) {}

  private final int perEndpointMax;
  private final long idleNanosMax;

  /// Idle connections per endpoint, most recently used first. Guarded by itself.
  private final Map<Endpoint, Deque<Idle>> idle = new HashMap<>();

  IdleConnections(int perEndpointMax, Duration idleTimeout) {
    this.perEndpointMax = perEndpointMax;
    idleNanosMax = idleTimeout.toNanos();
  }

  /// Removes and returns a usable idle connection, or returns null if there is none.
  @Nullable Connection take(Endpoint endpoint, long nowNanos) {
    while (true) {
      Idle last;
      synchronized (idle) {
        Deque<Idle> queue = idle.get(endpoint);
        last = queue == null ? null : queue.pollFirst();
      }
      if (last == null) {
        return null;
      }
      if (!isExpired(last, nowNanos) && last.connection().isUsable()) {
        return last.connection();
      }
      last.connection().close();
    }
  }

  void release(Connection connection, long nowNanos) {
    var evicted = new ArrayDeque<Idle>(1);
    synchronized (idle) {
      idle.computeIfAbsent(connection.endpoint(), endpoint -> new ArrayDeque<>())
          .addFirst(new Idle(connection, nowNanos));
      for (Iterator<Deque<Idle>> queues = idle.values().iterator(); queues.hasNext(); ) {
        Deque<Idle> queue = queues.next();
        while (!queue.isEmpty()
            && (queue.size() > perEndpointMax || isExpired(queue.getLast(), nowNanos))) {
          evicted.add(queue.removeLast());
        }
        if (queue.isEmpty()) {
          queues.remove();
        }
      }
    }
    evicted.forEach(each -> each.connection().close());
  }

  private boolean isExpired(Idle connection, long nowNanos) {
    return nowNanos - connection.sinceNanos() > idleNanosMax;
  }
}
