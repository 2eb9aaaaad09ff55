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
/// There is no background thread: expired connections are closed when other connections are taken or
/// returned. After the last request, some therefore stay open until the server closes them.
final class IdleConnections {
  /// The pool that all clients in the process share, because programs often create a client for a
  /// single request.
  ///
  /// Like the JDK's pool, it honors the system properties `http.keepAlive` and
  /// `http.maxConnections`. Servers keep idle connections for at least 5 seconds, so a shorter limit
  /// avoids reusing one just as the server closes it.
  static final IdleConnections OF_PROCESS =
      new IdleConnections(
          Boolean.parseBoolean(System.getProperty("http.keepAlive", "true"))
              ? Integer.getInteger("http.maxConnections", 64)
              : 0,
          Duration.ofSeconds(4));

  private record Idle(Connection connection, long sinceNanos) {}

  private final int perPeerMax;
  private final long nanosMax;

  /// Idle connections per endpoint, most recently used first. Guarded by itself.
  private final Map<Endpoint, Deque<Idle>> idle = new HashMap<>();

  IdleConnections(int perPeerMax, Duration longest) {
    this.perPeerMax = perPeerMax;
    nanosMax = longest.toNanos();
  }

  /// Removes and returns a usable idle connection, or returns null if there is none.
  @Nullable Connection take(Endpoint peer, long nowNanos) {
    while (true) {
      Idle last;
      synchronized (idle) {
        Deque<Idle> all = idle.get(peer);
        last = all == null ? null : all.pollFirst();
      }
      if (last == null) {
        return null;
      }
      if (!isOld(last, nowNanos) && last.connection().isUsable()) {
        return last.connection();
      }
      last.connection().close();
    }
  }

  void keep(Connection connection, long nowNanos) {
    var closing = new ArrayDeque<Idle>(1);
    synchronized (idle) {
      idle.computeIfAbsent(connection.peer(), peer -> new ArrayDeque<>())
          .addFirst(new Idle(connection, nowNanos));
      for (Iterator<Deque<Idle>> peers = idle.values().iterator(); peers.hasNext(); ) {
        Deque<Idle> all = peers.next();
        while (!all.isEmpty() && (all.size() > perPeerMax || isOld(all.getLast(), nowNanos))) {
          closing.add(all.removeLast());
        }
        if (all.isEmpty()) {
          peers.remove();
        }
      }
    }
    closing.forEach(each -> each.connection().close());
  }

  private boolean isOld(Idle connection, long nowNanos) {
    return nowNanos - connection.sinceNanos() > nanosMax;
  }
}
