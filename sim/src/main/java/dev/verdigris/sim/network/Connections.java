package dev.verdigris.sim.network;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Models the transport's connections: one per pair of hosts, which the first message opens, and which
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

  /// The connections of each host, by peer. Both hosts share an entry. The order is irrelevant.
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
      countKeepAlives(connection, nowNanos);
    }
    if (connection == null || isClosed(connection, nowNanos)) {
      connection = new Connection();
      byHost.get(from).put(to, connection);
      byHost.get(to).put(from, connection);
      if (areHandshakesCharged) {
        handshakes++;
        connection.readyNanos = nowNanos + handshakeNanos.getAsLong();
      }
    }
    connection.usedNanos = nowNanos;
    return Math.max(0, connection.readyNanos - nowNanos);
  }

  private static boolean isClosed(Connection connection, long nowNanos) {
    return nowNanos - connection.usedNanos >= IDLE_NANOS;
  }

  private void countKeepAlives(Connection connection, long nowNanos) {
    keepAlives += Math.min(nowNanos - connection.usedNanos, IDLE_NANOS - 1) / KEEP_ALIVE_NANOS;
  }

  void closeAllOf(int host) {
    byHost.get(host).keySet().forEach(peer -> byHost.get(peer).remove(host));
    byHost.get(host).clear();
  }

  /// Returns the number of open connections of a host, and forgets its closed ones.
  public int countOpen(int host, long nowNanos) {
    byHost
        .get(host)
        .entrySet()
        .removeIf(
            entry -> {
              boolean isClosed = isClosed(entry.getValue(), nowNanos);
              if (isClosed) {
                countKeepAlives(entry.getValue(), nowNanos);
                byHost.get(entry.getKey()).remove(host);
              }
              return isClosed;
            });
    return byHost.get(host).size();
  }

  public long handshakes() {
    return handshakes;
  }

  /// Returns the number of keep-alives in the silences that have ended.
  public long keepAlives() {
    return keepAlives;
  }
}
