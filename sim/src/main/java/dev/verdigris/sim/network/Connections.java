package dev.verdigris.sim.network;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Models the transport's connections: one per direction, which the first message opens, and which
/// closes when it has been idle. A message waits until its connection is established.
public final class Connections {
  /// The transport closes a connection that has carried no message for this long.
  static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

  /// Until then, it sends a keep-alive after this much silence.
  private static final long KEEP_ALIVE_NANOS = Duration.ofSeconds(15).toNanos();

  private static final class Connection {
    long readyNanos;
    long usedNanos;
  }

  /// The connections that each host has opened, by peer. The order is irrelevant.
  private final List<Map<Integer, Connection>> byHost = new ArrayList<>();

  private boolean areHandshakesCharged;
  private long handshakes;
  private long keepAlives;

  Connections(int hosts) {
    for (int i = 0; i < hosts; i++) {
      byHost.add(new HashMap<>());
    }
  }

  /// Ends the warm-up, in which connections open at once and are not counted. They stand for those
  /// that a cluster has after running for a long time.
  public void chargeHandshakes() {
    areHandshakesCharged = true;
  }

  /// Records a message, and returns how long it waits for its connection.
  ///
  /// @param handshakeNanos called only if a connection must be opened
  long use(int from, int to, long nowNanos, LongSupplier handshakeNanos) {
    Connection connection = byHost.get(from).get(to);
    if (connection != null) {
      keepAlives += keepAlivesSinceLastUse(connection, nowNanos);
    }
    if (connection == null || isClosed(connection, nowNanos)) {
      connection = new Connection();
      byHost.get(from).put(to, connection);
      if (areHandshakesCharged) {
        handshakes++;
        connection.readyNanos = nowNanos + handshakeNanos.getAsLong();
      }
    }
    connection.usedNanos = nowNanos;
    return Math.max(0, connection.readyNanos - nowNanos);
  }

  /// Returns whether a response can use the recipient's connection.
  boolean canRespond(int from, int to, long nowNanos) {
    Connection reverse = byHost.get(to).get(from);
    return reverse != null && reverse.readyNanos <= nowNanos && !isClosed(reverse, nowNanos);
  }

  private static boolean isClosed(Connection connection, long nowNanos) {
    return nowNanos - connection.usedNanos >= IDLE_NANOS;
  }

  private static long keepAlivesSinceLastUse(Connection connection, long nowNanos) {
    return Math.min(nowNanos - connection.usedNanos, IDLE_NANOS - 1) / KEEP_ALIVE_NANOS;
  }

  void closeAllOf(int host) {
    byHost.forEach(connections -> connections.remove(host));
    byHost.get(host).clear();
  }

  /// Returns the number of open connections of each host, incoming and outgoing.
  public int[] countOpen(long nowNanos) {
    var counts = new int[byHost.size()];
    for (int host = 0; host < counts.length; host++) {
      for (Map.Entry<Integer, Connection> entry : byHost.get(host).entrySet()) {
        if (!isClosed(entry.getValue(), nowNanos)) {
          counts[host]++;
          counts[entry.getKey()]++;
        }
      }
    }
    return counts;
  }

  public long handshakes() {
    return handshakes;
  }

  /// Returns the number of keep-alives so far.
  public long keepAlives(long nowNanos) {
    long sinceLastUse =
        byHost.stream()
            .flatMap(connections -> connections.values().stream())
            .mapToLong(connection -> keepAlivesSinceLastUse(connection, nowNanos))
            .sum();
    return keepAlives + sinceLastUse;
  }
}
