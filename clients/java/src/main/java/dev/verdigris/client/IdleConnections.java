package dev.verdigris.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Connections that wait for their next request.
///
/// For any thread. None of them closes what has waited for too long: that happens when others come
/// and go. So after the last request some stay open until their peer closes them.
final class IdleConnections {
  /// One place for all clients of the process, as programs make one for a question and forget it.
  ///
  /// `http.maxConnections` and `http.keepAlive` say for the JDK's own connections how many are
  /// kept, and whether any. Servers wait for 5 seconds at least: whoever came back just when they
  /// give up might meet them.
  static final IdleConnections OF_PROCESS =
      new IdleConnections(
          Boolean.parseBoolean(System.getProperty("http.keepAlive", "true"))
              ? Integer.getInteger("http.maxConnections", 64)
              : 0,
          Duration.ofSeconds(4));

  private record Idle(Connection connection, long sinceNanos) {}

  private final int perPeerMax;
  private final long nanosMax;

  /// The one that was used last comes first. Guarded by itself.
  private final Map<Endpoint, Deque<Idle>> idle = new HashMap<>();

  IdleConnections(int perPeerMax, Duration longest) {
    this.perPeerMax = perPeerMax;
    nanosMax = longest.toNanos();
  }

  /// Null if there is none that still stands.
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
