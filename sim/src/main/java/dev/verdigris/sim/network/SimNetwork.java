package dev.verdigris.sim.network;

import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates a directed link between every pair of a fixed set of hosts.
///
/// The [LatencyModel] determines the latencies. A cut link drops datagrams and one-way messages,
/// and its streams break after [#IDLE_TIMEOUT], as QUIC connections do.
public final class SimNetwork {
  /// How long a connection survives without receiving anything.
  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private static final long REORDER_DELAY_NANOS_MAX = Duration.ofMillis(250).toNanos();

  /// After this many consecutive losses, the connection is considered broken and its messages are
  /// lost.
  private static final int RETRANSMISSIONS_MAX = 6;

  /// The acknowledgment delay that the real transport advertises. A sender waits for it before
  /// retransmitting.
  private static final long ACK_DELAY_NANOS = Duration.ofMillis(10).toNanos();

  /// A lost packet of a handshake is repeated after this time, because no round trip has been measured.
  private static final long FIRST_RETRANSMISSION_NANOS = Duration.ofSeconds(1).toNanos();

  private final Schedule schedule;
  private final RandomGenerator latency;
  private final RandomGenerator losses;
  private final RandomGenerator duplicates;
  private final RandomGenerator reordering;
  private final LatencyModel latencyModel;

  /// The number of active cuts of each link, by sender and receiver. A link works when its count is
  /// zero. The row of a host is null while none of its links is cut.
  private final int[] @Nullable [] cuts;

  private final HashMap<Long, Clog> clogs = new HashMap<>();
  private final LinkedHashSet<SimStream> streams = new LinkedHashSet<>();
  private NetworkConditions conditions = NetworkConditions.PERFECT;
  private Bandwidth bandwidth = Bandwidth.UNLIMITED;

  /// By host. One is created with the first message under a limited bandwidth.
  private final HashMap<Integer, Uplink> uplinks = new HashMap<>();

  private long packets;

  /// Null while connections cost nothing.
  private @Nullable Connections connections;

  /// A stalled directed link and the deliveries that it has buffered.
  private static final class Clog {
    final List<Runnable> buffered = new ArrayList<>();
    int count;
  }

  public SimNetwork(LatencyModel latencyModel, Schedule schedule, SeededRandom seededRandom) {
    this.latencyModel = latencyModel;
    this.schedule = schedule;
    latency = seededRandom.stream("latency");
    losses = seededRandom.stream("losses");
    duplicates = seededRandom.stream("doubles");
    reordering = seededRandom.stream("orders");
    cuts = new int[latencyModel.hosts()][];
  }

  public void setConditions(NetworkConditions newConditions) {
    conditions = newConditions;
  }

  public NetworkConditions conditions() {
    return conditions;
  }

  public void setBandwidth(Bandwidth limit) {
    bandwidth = limit;
  }

  /// Returns how long the oldest one-way message from one host to another has waited to leave.
  public Duration queueDelay(int from, int to) {
    Uplink uplink = uplinks.isEmpty() ? null : uplinks.get(from);
    return uplink == null ? Duration.ZERO : uplink.queueDelay(to);
  }

  /// Returns the bottleneck that a host's next message must pass, or null if there is none.
  @Nullable Uplink uplinkOf(int host) {
    if (!bandwidth.equals(Bandwidth.UNLIMITED)) {
      return uplinks.computeIfAbsent(host, _ -> new Uplink(schedule, () -> bandwidth));
    }
    Uplink earlier = uplinks.isEmpty() ? null : uplinks.get(host);
    return earlier == null || earlier.isIdle() ? null : earlier;
  }

  /// Makes all further messages use a connection.
  public Connections modelConnections() {
    connections = new Connections(latencyModel.hosts());
    return connections;
  }

  /// Returns how long a message must wait for its connection.
  long connectNanos(int from, int to) {
    return connections == null || from == to || isCut(from, to)
        ? 0
        : connections.use(from, to, schedule.elapsedNanos(), () -> handshakeNanos(from, to));
  }

  /// A connection is ready after the TLS handshake and the server's greeting: two round trips.
  private long handshakeNanos(int from, int to) {
    long nanos = travelNanos(from, to) + travelNanos(to, from);
    for (int lost = 0; lost < RETRANSMISSIONS_MAX && isRoundTripLost(); lost++) {
      nanos += FIRST_RETRANSMISSION_NANOS << lost;
    }
    return nanos + Math.max(0, reliableNanos(from, to)) + Math.max(0, reliableNanos(to, from));
  }

  private boolean isRoundTripLost() {
    double delivered = 1 - conditions.loss();
    return losses.nextDouble() >= delivered * delivered;
  }

  /// Returns the number of packets sent so far.
  public long packets() {
    return packets;
  }

  /// Drops all traffic from one host to another until [#restore] is called. Cuts are counted, and
  /// each must be undone.
  public void cut(int from, int to) {
    int[] cutsFromHost = cuts[from];
    if (cutsFromHost == null) {
      cutsFromHost = new int[latencyModel.hosts()];
      cuts[from] = cutsFromHost;
    }
    if (cutsFromHost[to]++ == 0) {
      schedule.after(IDLE_TIMEOUT, () -> breakStreams(from, to));
    }
  }

  public void restore(int from, int to) {
    int[] cutsFromHost = Objects.requireNonNull(cuts[from], "the link is not cut");
    cutsFromHost[to]--;
    if (Arrays.stream(cutsFromHost).allMatch(count -> count == 0)) {
      cuts[from] = null;
    }
  }

  /// Buffers all traffic from one host to another until [#unclog] is called. Clogs are counted, and
  /// each must be undone.
  public void clog(int from, int to) {
    clogs.computeIfAbsent(link(from, to), _ -> new Clog()).count++;
  }

  /// Undoes one [#clog]. When the last one is undone, the buffered messages arrive in random order,
  /// except that each stream keeps its order.
  public void unclog(int from, int to) {
    Clog clog = Objects.requireNonNull(clogs.get(link(from, to)), "the link is not clogged");
    if (--clog.count > 0) {
      return;
    }
    clogs.remove(link(from, to));
    for (Runnable buffered : clog.buffered) {
      schedule.after(Duration.ofNanos(reordering.nextLong(REORDER_DELAY_NANOS_MAX)), buffered);
    }
    for (SimStream stream : List.copyOf(streams)) {
      if (stream.joins(from, to)) {
        stream.resume();
      }
    }
  }

  boolean isClogged(int from, int to) {
    return !clogs.isEmpty() && clogs.containsKey(link(from, to));
  }

  private long link(int from, int to) {
    return (long) from * latencyModel.hosts() + to;
  }

  public boolean isCut(int from, int to) {
    int[] cutsFromHost = cuts[from];
    return cutsFromHost != null && cutsFromHost[to] > 0;
  }

  public boolean isCutEitherWay(int a, int b) {
    return isCut(a, b) || isCut(b, a);
  }

  public LatencyModel latencyModel() {
    return latencyModel;
  }

  private void breakStreams(int from, int to) {
    if (isCut(from, to)) {
      for (SimStream stream : List.copyOf(streams)) {
        if (stream.joins(from, to)) {
          stream.breakNow();
        }
      }
    }
  }

  /// Breaks all connections of a crashed host. Its peers notice after [#IDLE_TIMEOUT].
  public void hostDown(int host) {
    Optional.ofNullable(uplinks.get(host)).ifPresent(Uplink::clear);
    if (connections != null) {
      connections.closeAllOf(host);
    }
    for (SimStream stream : List.copyOf(streams)) {
      if (stream.touches(host)) {
        stream.stopDelivery();
      }
    }
  }

  /// Sends a datagram, which may be lost, duplicated or reordered.
  ///
  /// @param afterNanos the delay before it leaves the sender
  public void datagram(int from, int to, long afterNanos, Runnable deliver) {
    datagram(from, to, false, afterNanos, deliver);
  }

  /// @param isResponse whether it may use the recipient's connection
  public void datagram(int from, int to, boolean isResponse, long afterNanos, Runnable deliver) {
    packets++;
    boolean hasReturnPath =
        isResponse
            && connections != null
            && connections.canRespond(from, to, schedule.elapsedNanos());
    long departure = afterNanos + (hasReturnPath ? 0 : connectNanos(from, to));
    if (isCut(from, to) || losses.nextDouble() < conditions.loss()) {
      return;
    }
    arrive(from, to, departure + travelNanos(from, to), deliver);
    if (duplicates.nextDouble() < conditions.duplication()) {
      arrive(from, to, departure + travelNanos(from, to), deliver);
    }
  }

  /// Sends a reliable one-way message. Packet loss delays it, and it is lost only if its connection
  /// breaks.
  ///
  /// @param afterNanos the delay before it leaves the sender
  public void oneWay(int from, int to, long afterNanos, Runnable deliver) {
    packets++;
    long nanos = reliableNanos(from, to);
    if (!isCut(from, to) && nanos >= 0) {
      arrive(from, to, afterNanos + connectNanos(from, to) + nanos, deliver);
    }
  }

  /// Like [#oneWay(int, int, long, Runnable)], for a message that takes its share of the bandwidth.
  public void oneWay(
      int from, int to, long afterNanos, long bytes, boolean isBulk, Runnable deliver) {
    Uplink uplink = uplinkOf(from);
    if (uplink == null) {
      oneWay(from, to, afterNanos, deliver);
    } else {
      schedule.after(
          Duration.ofNanos(afterNanos),
          () ->
              uplink.send(
                  new Uplink.Connection(to, false),
                  isBulk ? Uplink.Kind.BULK : Uplink.Kind.SMALL,
                  bytes,
                  () -> oneWay(from, to, 0, deliver)));
    }
  }

  private void arrive(int from, int to, long afterNanos, Runnable deliver) {
    schedule.at(
        schedule.elapsedNanos() + afterNanos,
        () -> {
          if (isCut(from, to)) {
            return;
          }
          Clog clog = clogs.isEmpty() ? null : clogs.get(link(from, to));
          if (clog == null) {
            deliver.run();
          } else {
            clog.buffered.add(deliver);
          }
        });
  }

  /// Opens an ordered bidirectional stream.
  ///
  /// @param receiver receives the messages that arrive at the opener's end
  /// @return the opener's end; [SimStream.End#other] returns the opposite end
  public SimStream.End open(int from, int to, SimStream.Receiver receiver) {
    var stream = new SimStream(this, schedule, from, to);
    streams.add(stream);
    stream.opener().receiver(receiver);
    return stream.opener();
  }

  void unregister(SimStream stream) {
    streams.remove(stream);
  }

  public int openStreams() {
    return streams.size();
  }

  /// Returns the delivery time of a packet including retransmissions, or a negative number if it
  /// never arrives. Each loss costs a probe timeout, which doubles every time (RFC 9002, section
  /// 6.2).
  long reliableNanos(int from, int to) {
    long nanos = travelNanos(from, to);
    int retransmissions = 0;
    while (losses.nextDouble() < conditions.loss()) {
      if (++retransmissions > RETRANSMISSIONS_MAX) {
        return -1;
      }
      nanos += 2 * travelNanos(from, to) + ACK_DELAY_NANOS << retransmissions - 1;
    }
    return nanos;
  }

  private long travelNanos(int from, int to) {
    long base = latencyModel.oneWayNanos(from, to) + conditions.delay().toNanos();
    long jitter = latency.nextLong((long) (base * latencyModel.jitterMax()) + 1);
    long buffered =
        conditions.reordering() > 0 && reordering.nextDouble() < conditions.reordering()
            ? reordering.nextLong(REORDER_DELAY_NANOS_MAX)
            : 0;
    Uplink uplink = uplinks.isEmpty() ? null : uplinks.get(from);
    return base + jitter + buffered + (uplink == null ? 0 : uplink.bufferNanos());
  }

  /// Counts a stream message as a packet.
  void sent(SyncMessage message) {
    packets++;
  }
}
