package dev.verdigris.sim;

import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.broadcast.TreeConfig;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthLimits;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.swim.SwimConfig;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The size thresholds of a [DiscoveryCluster], and which of them its nodes have crossed.
final class DiscoveryThresholds {
  enum Threshold {
    /// A member is not a neighbor.
    RINGS,
    /// A node has more neighbors than its rings hold, because it suspects half of those.
    SEARCH,
    HUBS,
    /// One datagram relays several announcements.
    BATCHED_RELAYS,
    /// A node announces a broken link, and sweeps.
    SWEEP,
    TESTS_PER_ROUND,
    PINGED_MEMBERS
  }

  final ProtocolConfig protocol;
  final HealthLimits health;
  final Set<Threshold> crossed = EnumSet.noneOf(Threshold.class);

  /// Counts what one host does at one moment.
  private record Burst(DiscoveryHost host, Threshold threshold) {}

  private final Map<Burst, Integer> bursts = new HashMap<>();
  private long burstNanos;

  private DiscoveryThresholds(ProtocolConfig protocol, HealthLimits health) {
    this.protocol = protocol;
    this.health = health;
  }

  static DiscoveryThresholds production() {
    return new DiscoveryThresholds(ProtocolConfig.DEFAULT, HealthLimits.DEFAULT);
  }

  /// Returns thresholds that 12 hosts cross.
  static DiscoveryThresholds shrunk(RandomGenerator random) {
    var rings =
        random.nextBoolean() ? new SwimConfig.Rings(8, 2, 2) : new SwimConfig.Rings(8, 1, 4);
    TreeConfig tree = TreeConfig.DEFAULT.withHublessPeersMax(random.nextInt(8, 11));
    return new DiscoveryThresholds(
        ProtocolConfig.DEFAULT
            .with(SwimConfig.DEFAULT.with(rings))
            .with(BroadcastConfig.DEFAULT.with(tree)),
        new HealthLimits(
            random.nextInt(2, 5), random.nextInt(3), random.nextInt(12, 25), random.nextInt(3, 7)));
  }

  void onNeighbors(int neighbors, long activeMembers) {
    SwimConfig.Rings rings = protocol.swim().rings();
    crossIf(Threshold.RINGS, neighbors < activeMembers);
    crossIf(
        Threshold.SEARCH,
        activeMembers > rings.allMax() && neighbors > 2 * rings.count() * rings.perSide());
  }

  void onSent(Message message) {
    crossIf(
        Threshold.HUBS,
        message instanceof Message.Push push
            && push.rumors().stream()
                .anyMatch(each -> each.instruction() instanceof RelayInstruction.Share));
  }

  void onSent(DiscoveryHost from, HealthPacket packet, long nowNanos) {
    if (packet.body() instanceof HealthPacket.Ping) {
      count(new Burst(from, Threshold.PINGED_MEMBERS), health.pingedMax(), nowNanos);
    } else if (packet.body() instanceof HealthPacket.Updates updates) {
      crossIf(
          Threshold.BATCHED_RELAYS, updates.relayUntil() != null && updates.deltas().size() > 1);
      for (HealthPacket.Delta delta : updates.deltas()) {
        delta
            .entries()
            .forEach(
                each -> crossIf(Threshold.SWEEP, each.entry() instanceof HealthEntry.BrokenLink));
      }
    }
  }

  void onPortTest(DiscoveryHost from, long nowNanos) {
    count(new Burst(from, Threshold.TESTS_PER_ROUND), health.testsPerRoundMax(), nowNanos);
  }

  private void count(Burst burst, int limit, long nowNanos) {
    if (nowNanos != burstNanos) {
      burstNanos = nowNanos;
      bursts.clear();
    }
    crossIf(burst.threshold, bursts.merge(burst, 1, Integer::sum) >= limit);
  }

  private void crossIf(Threshold threshold, boolean condition) {
    if (condition) {
      crossed.add(threshold);
    }
  }
}
