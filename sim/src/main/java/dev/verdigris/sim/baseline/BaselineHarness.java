package dev.verdigris.sim.baseline;

import dev.verdigris.sim.network.SimNetwork;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.stats.Deliveries;
import dev.verdigris.sim.stats.Traffic;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/// The environment shared by the broadcast models: the network, virtual time and delivery state.
///
/// @param seen for each transaction, the nodes that have received it
/// @param crashed the crashed nodes
public record BaselineHarness(
    Schedule schedule,
    SimNetwork network,
    Deliveries deliveries,
    Traffic traffic,
    RandomGenerator random,
    Map<Integer, BitSet> seen,
    BitSet crashed) {
  private static final long LONG_HAUL_NANOS = Duration.ofMillis(150).toNanos();

  /// The encoded size of a one-row change.
  private static final int PAYLOAD_BYTES = 200;

  public BaselineHarness(
      Schedule schedule,
      SimNetwork network,
      Deliveries deliveries,
      Traffic traffic,
      RandomGenerator random) {
    this(schedule, network, deliveries, traffic, random, new HashMap<>(), new BitSet());
  }

  int nodes() {
    return network.latencyModel().hosts();
  }

  double rttMillis(int from, int to) {
    return 2 * network.latencyModel().oneWayNanos(from, to) / 1e6;
  }

  void originate(int node, int message) {
    var nodes = new BitSet(nodes());
    nodes.set(node);
    seen.put(message, nodes);
    if (deliveries.isMeasured(message)) {
      deliveries.committed(message, node, schedule.elapsedNanos());
    }
  }

  boolean hasSeen(int node, int message) {
    return seen.getOrDefault(message, new BitSet()).get(node);
  }

  /// Records the arrival of a copy.
  ///
  /// @return whether it is the node's first copy
  boolean arrived(int node, int message) {
    if (deliveries.isMeasured(message)) {
      deliveries.copied(message, node);
      deliveries.applied(message, node, schedule.elapsedNanos());
    }
    BitSet nodes = seen.get(message);
    if (nodes == null || nodes.get(node)) {
      return false;
    }
    nodes.set(node);
    return true;
  }

  void sendPayload(int from, int to, int message, Runnable deliver) {
    countPayload(from, to, message);
    send(from, to, deliver);
  }

  void sendControl(int from, int to, int bytes, Runnable deliver) {
    traffic.add(Traffic.Kind.CONTROL, bytes);
    send(from, to, deliver);
  }

  /// Counts one payload of the next [#send].
  void countPayload(int from, int to, int message) {
    traffic.add(Traffic.Kind.PUSH, PAYLOAD_BYTES);
    if (deliveries.isMeasured(message)) {
      deliveries.sent(2 * network.latencyModel().oneWayNanos(from, to) > LONG_HAUL_NANOS);
    }
  }

  void send(int from, int to, Runnable deliver) {
    network.oneWay(
        from,
        to,
        0,
        () -> {
          if (!crashed.get(to)) {
            deliver.run();
          }
        });
  }
}
