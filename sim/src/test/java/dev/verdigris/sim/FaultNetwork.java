package dev.verdigris.sim;

import dev.verdigris.sim.schedule.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The network of the [FaultBenchmark]. It loses packets, and charges connections with the limits and
/// timeouts of `engine/net`, including the dials that fail.
final class FaultNetwork {
  static final double LOSS = 0.01;

  private static final long MILLI = 1_000_000;
  private static final long LATENCY = MILLI;
  private static final long HANDSHAKE = 10 * MILLI;
  private static final long DIAL_INTERVAL = 10 * MILLI;
  private static final int DIAL_BURST = 64;
  private static final int DIALS_WAITING_MAX = 256;
  private static final long DIAL_RETRY = 400 * MILLI;
  private static final long DIAL_TIMEOUT = 5_000 * MILLI;
  private static final long ACK_TIMEOUT = 6_000 * MILLI;
  private static final long IDLE_TIMEOUT = 30_000 * MILLI;

  private static final class Connection {
    /// The datagrams that wait for the handshake; null after it.
    @Nullable List<Runnable> queued = new ArrayList<>();

    long closesAt;
  }

  /// What each host has sent so far.
  final long[] packets;

  final long[] dials;

  private final Schedule schedule;
  private final RandomGenerator random;
  private final @Nullable Connection[][] connections;
  private final long[] nextDialAt;
  private final boolean[] isListening;

  /// The hosts below the first index have no link to those from the second on.
  private int cutBelow;

  private int cutFrom;

  FaultNetwork(int hosts, Schedule schedule, RandomGenerator random) {
    this.schedule = schedule;
    this.random = random;
    packets = new long[hosts];
    dials = new long[hosts];
    connections = new Connection[hosts][hosts];
    nextDialAt = new long[hosts];
    isListening = new boolean[hosts];
  }

  void cut(int below, int from) {
    cutBelow = below;
    cutFrom = from;
  }

  boolean isCut(int one, int other) {
    return Math.min(one, other) < cutBelow && Math.max(one, other) >= cutFrom;
  }

  boolean isLost() {
    return random.nextDouble() < LOSS;
  }

  /// A start replaces all connections of the host.
  void setListening(int host, boolean listens) {
    isListening[host] = listens;
    for (int other = 0; listens && other < connections.length; other++) {
      connections[host][other] = null;
      connections[other][host] = null;
    }
  }

  void send(int from, int to, boolean isResponse, Runnable deliver) {
    packets[from]++;
    if (to >= connections.length) {
      reserveDial(from); // a host that is gone for good
      return;
    }
    Connection reverse = isResponse ? open(to, from) : null;
    Connection connection = reverse != null && reverse.queued == null ? reverse : open(from, to);
    if (connection == null) {
      long startsAt = reserveDial(from);
      if (startsAt < 0) {
        return;
      }
      connection = new Connection();
      connection.closesAt = startsAt + DIAL_TIMEOUT;
      connections[from][to] = connection;
      shakeHands(from, to, connection, startsAt + HANDSHAKE);
    }
    if (connection.queued != null) {
      connection.queued.add(deliver);
    } else {
      transmit(from, to, connection, deliver);
    }
  }

  private @Nullable Connection open(int from, int to) {
    Connection connection = connections[from][to];
    return connection != null && connection.closesAt > schedule.elapsedNanos() ? connection : null;
  }

  /// Returns when the dial starts, or -1 if too many wait.
  private long reserveDial(int host) {
    long now = schedule.elapsedNanos();
    long at = Math.max(nextDialAt[host], now - DIAL_BURST * DIAL_INTERVAL);
    if (at > now + DIALS_WAITING_MAX * DIAL_INTERVAL) {
      return -1;
    }
    nextDialAt[host] = at + DIAL_INTERVAL;
    dials[host]++;
    return Math.max(at, now);
  }

  private void shakeHands(int from, int to, Connection connection, long at) {
    schedule.at(
        at,
        () -> {
          List<Runnable> queued = Objects.requireNonNull(connection.queued);
          if (open(from, to) != connection || !isListening[from]) {
            queued.clear();
          } else if (isCut(from, to) || !isListening[to] || isLost() || isLost()) {
            shakeHands(from, to, connection, at + DIAL_RETRY);
          } else {
            connection.queued = null;
            queued.forEach(deliver -> transmit(from, to, connection, deliver));
          }
        });
  }

  private void transmit(int from, int to, Connection connection, Runnable deliver) {
    long now = schedule.elapsedNanos();
    if (isCut(from, to) || !isListening[to]) {
      connection.closesAt = Math.min(connection.closesAt, now + ACK_TIMEOUT);
      return;
    }
    connection.closesAt = now + IDLE_TIMEOUT;
    if (!isLost()) {
      schedule.at(now + LATENCY, deliver);
    }
  }
}
