package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Sends the announcements through which this node joins a cluster, learns of members that gossip
/// missed, and finds members that have recovered.
final class MemberDiscovery {
  /// After a partition, gossip removes most differences between the member lists in this time.
  private static final Duration REJOIN_COMPARISON_DELAY = Duration.ofSeconds(3);

  private final SwimConfig.Joining config;
  private final LocalMember self;
  private final Members members;
  private final MemberComparison comparison;
  private final PacketSender sender;
  private final RandomGenerator random;

  MemberDiscovery(
      SwimConfig.Joining config,
      LocalMember self,
      Members members,
      MemberComparison comparison,
      PacketSender sender,
      RandomGenerator random) {
    this.config = config;
    this.self = self;
    this.members = members;
    this.comparison = comparison;
    this.sender = sender;
    this.random = random;
  }

  /// Announces this node to a random sample of the addresses, excluding its own.
  ///
  /// It also skips the members that have already responded and are not neighbors. All nodes have the
  /// same bootstrap peers, so these would otherwise never stop getting connections.
  void announceToAddresses(List<NodeAddress> addresses, Consumer<? super Effect> out) {
    var others = new ArrayList<>(addresses);
    others.removeIf(self.identity().address()::equals);
    for (Member member : members.active()) {
      if (member.contactedDirectly
          && !member.isUnreachable()
          && !members.neighbors().contains(member)) {
        others.remove(member.identity().address());
      }
    }
    Collections.shuffle(others, Random.from(random));
    for (NodeAddress address :
        others.subList(0, Math.min(config.bootstrapFanout(), others.size()))) {
      sender.send(ActorId.NIL, address, new SwimBody.Announce(), out);
    }
  }

  /// Announces this node to some of the neighbors restored from an earlier run.
  void announceAfterStart(Consumer<? super Effect> out) {
    List<Member> neighbors = members.neighbors().sample(config.bootstrapFanout(), random);
    if (members.neighbors().areAllMembers()) {
      announce(neighbors, out);
    } else {
      neighbors.forEach(neighbor -> sender.send(neighbor, new SwimBody.Ping(Probe.UNTIMED), out));
    }
  }

  /// Announces this node to some members of its previous cluster, which may have moved too.
  void announceAfterClusterChange(Consumer<? super Effect> out) {
    announce(members.sampleDown(config.bootstrapFanout(), random), out);
  }

  /// Handles [TimerKey.AnnounceToActive].
  void announceToActive(Consumer<? super Effect> out) {
    out.accept(new StartTimer(new TimerKey.AnnounceToActive(), config.announcePeriod()));
    comparison.request(members.neighbors().sample(config.announceFanout(), random), out);
  }

  /// Handles [TimerKey.AnnounceToDown]. A larger cluster sends a down member no more packets than one
  /// in which all members are neighbors, so that a node that restarts is not met by hundreds.
  void announceToDown(Consumer<? super Effect> out) {
    out.accept(new StartTimer(new TimerKey.AnnounceToDown(), config.announceDownPeriod()));
    double share =
        (double) members.downCount() * members.neighbors().allMax() / (members.activeCount() + 1);
    int count = (int) Math.min(config.announceDownFanout(), share + random.nextDouble());
    announce(members.sampleDown(count, random), out);
  }

  /// Brings the next announcement forward, because a feed with new information suggests that more
  /// is missing.
  void announceAgainSoon(Consumer<? super Effect> out) {
    out.accept(new StartTimer(new TimerKey.AnnounceToActive(), config.learningPeriod()));
  }

  /// Brings the next comparison forward, because peers sent this node no verdicts while it was down.
  void onDeclaredDown(Consumer<? super Effect> out) {
    out.accept(new StartTimer(new TimerKey.AnnounceToActive(), REJOIN_COMPARISON_DELAY));
  }

  private void announce(List<Member> recipients, Consumer<? super Effect> out) {
    for (Member member : recipients) {
      sender.send(member, new SwimBody.Announce(), out);
    }
  }
}
