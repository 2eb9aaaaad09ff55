package dev.verdigris.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Estimates the IP traffic that each host of a [DiscoveryCluster] sends. The messages have their
/// encoded size. The packets that QUIC and TCP add follow the rules of `engine/net` with its default
/// timeouts, and their sizes are from a packet capture. Messages also wait for their connection,
/// which after a partition may take until the next retransmission of a dial.
final class DiscoveryTraffic {
  private static final long SECOND = 1_000_000_000;

  /// The IPv4, UDP, QUIC and frame headers of a message, with the authentication tag.
  static final int HEADER_BYTES = 72;

  static final int ACK_BYTES = 72;

  /// The first packet of a connection is padded (RFC 9000, 14.1).
  static final int INITIAL_BYTES = 1_228;

  /// What each end sends to establish a connection, with one probe for the MTU of an Ethernet link.
  static final int CLIENT_HANDSHAKE_BYTES = 5_700;

  static final int SERVER_HANDSHAKE_BYTES = 5_000;

  static final int SYN_BYTES = 60;
  private static final int RESET_BYTES = 40;

  /// What each end sends for a peer's HTTP check, after the first two packets.
  private static final int CHECK_BYTES = 300;

  private static final long CONNECT_TIMEOUT = 5 * SECOND;
  private static final long FIRST_DIAL_RETRY = SECOND;
  private static final long FIRST_PROBE_TIMEOUT = SECOND / 30;

  /// The transport's `ackTimeout`, and one sample interval in which it notices the silence.
  private static final long ACK_TIMEOUT = 7 * SECOND;

  private static final long KEEP_ALIVE_INTERVAL = 15 * SECOND;

  private enum State {
    CLOSED,
    DIALING,
    UP,
    UNACKNOWLEDGED
  }

  /// A node sends only on connections that it has opened, so a pair of nodes has two.
  private final class Connection {
    final DiscoveryHost from;
    final DiscoveryHost to;
    State state = State.CLOSED;

    /// When the state began or, if it is [State#UP], the time of the last packet.
    long sinceNanos;

    /// The time from `sinceNanos` to the next retransmission.
    long retryNanos;

    /// The messages that wait for the handshake.
    final List<Runnable> queued = new ArrayList<>();

    Connection(DiscoveryHost from, DiscoveryHost to) {
      this.from = from;
      this.to = to;
    }

    void whenConnected(Runnable send) {
      if (state == State.CLOSED) {
        enter(State.DIALING, FIRST_DIAL_RETRY);
        dial();
      }
      if (state == State.DIALING) {
        queued.add(send);
      } else {
        send.run();
      }
    }

    void send(int bytes) {
      sent[from.index] += HEADER_BYTES + bytes;
      if (isReachable(from, to)) {
        sent[to.index] += ACK_BYTES;
        enter(State.UP, 0);
      } else if (state == State.UP) {
        enter(State.UNACKNOWLEDGED, FIRST_PROBE_TIMEOUT);
      }
    }

    void dial() {
      if (isReachable(from, to)) {
        sent[from.index] += CLIENT_HANDSHAKE_BYTES;
        sent[to.index] += SERVER_HANDSHAKE_BYTES;
        cores.spend(from, SharedCores.HANDSHAKE);
        cores.spend(to, SharedCores.HANDSHAKE);
        enter(State.UP, 0);
        queued.forEach(Runnable::run);
        queued.clear();
        // The peer's first packet makes a node restart its own dial.
        Connection reverse = connections.get(List.of(to, from));
        if (reverse != null && reverse.state == State.DIALING) {
          reverse.dial();
        }
      } else {
        sent[from.index] += INITIAL_BYTES;
      }
    }

    void enter(State next, long firstRetryNanos) {
      state = next;
      sinceNanos = cluster.now();
      retryNanos = firstRetryNanos;
    }

    void runTimers() {
      long age = cluster.now() - sinceNanos;
      boolean isDialing = state == State.DIALING;
      if (state == State.UP) {
        if (age >= KEEP_ALIVE_INTERVAL) {
          send(0);
        }
      } else if (age >= (isDialing ? CONNECT_TIMEOUT : ACK_TIMEOUT)) {
        state = State.CLOSED;
        queued.clear();
      } else if (state != State.CLOSED && age >= retryNanos) {
        long first = isDialing ? FIRST_DIAL_RETRY : FIRST_PROBE_TIMEOUT;
        // From the second timeout on, QUIC sends two packets (RFC 9002, 6.2.4).
        if (retryNanos > first && !isReachable(from, to)) {
          sent[from.index] += isDialing ? INITIAL_BYTES : HEADER_BYTES;
        }
        retryNanos = 2 * retryNanos + first;
        if (isDialing) {
          dial();
        } else {
          send(0);
        }
      }
    }
  }

  private final DiscoveryCluster cluster;
  private final SharedCores cores;
  private final long[] sent;
  private final Map<List<DiscoveryHost>, Connection> connections = new LinkedHashMap<>();

  /// @param cores the number of cores that all hosts share
  DiscoveryTraffic(DiscoveryCluster cluster, int cores) {
    this.cluster = cluster;
    this.cores = new SharedCores(cluster, cores);
    sent = new long[cluster.hosts.size()];
    runTimers();
  }

  long sentBytes(DiscoveryHost host) {
    return sent[host.index];
  }

  /// Dials if necessary, and runs `send` once the connection is established, or never if the dial
  /// times out.
  void whenConnected(DiscoveryHost from, DiscoveryHost to, Runnable send) {
    connections
        .computeIfAbsent(List.of(from, to), _ -> new Connection(from, to))
        .whenConnected(send);
  }

  /// Counts a message that is sent from [#whenConnected].
  void onMessage(DiscoveryHost from, DiscoveryHost to, int bytes) {
    Objects.requireNonNull(connections.get(List.of(from, to))).send(bytes);
  }

  /// Counts a message on an open stream. The sender's acknowledgment stands for the receiver's.
  void onStreamMessage(DiscoveryHost from, int bytes) {
    sent[from.index] += HEADER_BYTES + bytes + ACK_BYTES;
  }

  /// Counts a TCP connection to an instance.
  ///
  /// @param isCheck false for a port test, which resets the connection
  void onProbe(DiscoveryHost from, DiscoveryHost to, boolean isAnswered, boolean isCheck) {
    if (from != to) {
      sent[from.index] += SYN_BYTES;
      cores.spend(from, SharedCores.PORT_TEST);
      if (isAnswered) {
        sent[from.index] += isCheck ? CHECK_BYTES : RESET_BYTES;
        sent[to.index] += SYN_BYTES + (isCheck ? CHECK_BYTES : 0);
      }
    }
  }

  private boolean isReachable(DiscoveryHost from, DiscoveryHost to) {
    return to.agent != null && !cluster.world.network.isCutEitherWay(from.index, to.index);
  }

  private void runTimers() {
    connections.values().removeIf(connection -> connection.from.agent == null);
    connections.values().forEach(Connection::runTimers);
    cluster.after(Duration.ofMillis(50), this::runTimers);
  }
}
