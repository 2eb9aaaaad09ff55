package dev.verdigris.bench.crowd;

import dev.verdigris.broadcast.ClusterMap;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Removes the broadcast traffic between members that cannot affect the agent. Not thread-safe.
///
/// Every write travels along the branches of the tree that lead to the agent, and to the members that
/// keep advertising message IDs to it. Up to two writes per second reach all members, so that each runs
/// its periodic advertisements, some of which go to the agent. Of the health protocol's
/// announcements, only the agent's own reach all members.
final class BroadcastPruner {
  /// A member that advertises to the agent twice within this time receives all writes for as long.
  private static final Duration ADVERTISER_PERIOD = Duration.ofSeconds(1);

  /// In a cluster of up to this size, every write reaches every member.
  private static final int UNPRUNED_MEMBERS_MAX = 20;

  /// The least time between two writes that reach all members of a larger cluster. It is just
  /// above the 500 ms after which a member advertises a write again, as it would under the full load.
  private static final Duration UNPRUNED_INTERVAL = Duration.ofMillis(520);

  /// Beyond this size, the interval is multiplied so that one thread can keep up.
  private static final int FULL_RATE_MEMBERS_MAX = 1_000;

  private final int members;
  private final Set<RumorId> unpruned = new HashSet<>();
  private final Map<ActorId, Moment> advertisedAt = new HashMap<>();
  private final Map<ActorId, Moment> advertisersUntil = new HashMap<>();
  private Moment nextUnprunedAt = Moment.START;
  private @Nullable ActorId agent;

  BroadcastPruner(int members) {
    this.members = members;
  }

  /// Returns by what factor the members' periodic advertisements are rarer than in a real cluster.
  int slowdown() {
    return Math.ceilDiv(members, FULL_RATE_MEMBERS_MAX);
  }

  void setAgent(ActorId actor) {
    agent = actor;
  }

  void onWrite(Changeset.Full changeset, Moment now) {
    advertisersUntil.values().removeIf(now::isAfter);
    if (!nextUnprunedAt.isAfter(now)) {
      nextUnprunedAt = now.plus(UNPRUNED_INTERVAL.multipliedBy(slowdown()));
      unpruned.add(RumorId.of(changeset));
    }
  }

  void onPushToAgent(Message.Push push, Moment now) {
    if (!push.advertised().isEmpty()) {
      Moment previous = advertisedAt.put(push.sender(), now);
      if (previous != null && previous.plus(ADVERTISER_PERIOD).isAfter(now)) {
        advertisersUntil.put(push.sender(), now.plus(ADVERTISER_PERIOD));
      }
    }
  }

  /// Returns the part of a push that a member receives, or null if nothing is left. It has no
  /// advertisements, because a member would request the writes that were pruned.
  Message.@Nullable Push prune(Message.Push push, ActorId to) {
    if (members <= UNPRUNED_MEMBERS_MAX) {
      return push;
    }
    var rumors = new ArrayList<Message.Rumor>();
    for (Message.Rumor rumor : push.rumors()) {
      if (push.sender().equals(agent) || advertisersUntil.containsKey(to) || isNeeded(rumor)) {
        rumors.add(rumor);
      }
    }
    if (rumors.isEmpty() && push.requested().isEmpty()) {
      return null;
    }
    return new Message.Push(
        push.sender(),
        push.cluster(),
        rumors,
        List.of(),
        push.requested(),
        push.epochs(),
        push.isBatch());
  }

  private boolean isNeeded(Message.Rumor rumor) {
    if (unpruned.contains(RumorId.of(rumor.changeset()))) {
      return true;
    }
    return switch (rumor.instruction()) {
      case RelayInstruction.Hops _ -> false;
      case RelayInstruction.Share _ -> true;
      case RelayInstruction.Slice slice ->
          (agent != null && covers(slice, agent))
              || advertisersUntil.keySet().stream().anyMatch(each -> covers(slice, each));
    };
  }

  /// Returns whether a member receives another's health packet. A digest would find no difference.
  boolean keeps(HealthPacket packet) {
    if (packet.body() instanceof HealthPacket.Updates(var deltas, var until) && until != null) {
      return agent != null
          && (deltas.getFirst().head().source().equals(agent)
              || isBetween(agent, packet.to(), until));
    }
    return !(packet.body() instanceof HealthPacket.Digest);
  }

  /// Tests a position on the ring of the health protocol.
  private static boolean isBetween(ActorId actor, ActorId after, ActorId until) {
    boolean isAfter = actor.compareTo(after) > 0;
    boolean isBefore = actor.compareTo(until) < 0;
    return after.compareTo(until) < 0 ? isAfter && isBefore : isAfter || isBefore;
  }

  private static boolean covers(RelayInstruction.Slice slice, ActorId actor) {
    return slice.contains(ClusterMap.positionOf(actor, Crowd.ZONE));
  }
}
