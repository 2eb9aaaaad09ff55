package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Sends the announcements through which this node joins a cluster, learns of members that gossip
/// missed, and finds members that have recovered.
record MemberDiscovery(
    SwimConfig.Joining config,
    LocalMember self,
    Members members,
    PacketSender sender,
    RandomGenerator random) {

  /// Announces this node to a random sample of the addresses, excluding its own.
  void announceToAddresses(List<NodeAddress> addresses, Consumer<? super Effect> out) {
    var others = new ArrayList<>(addresses);
    others.removeIf(self.identity().address()::equals);
    Collections.shuffle(others, Random.from(random));
    for (NodeAddress address :
        others.subList(0, Math.min(config.bootstrapFanout(), others.size()))) {
      sender.send(ActorId.NIL, address, new SwimBody.Announce(), out);
    }
  }

  /// Announces this node to some of the active members restored from an earlier run.
  void announceAfterStart(Consumer<? super Effect> out) {
    announce(members.sampleActive(config.bootstrapFanout(), null, random), out);
  }

  /// Announces this node to some members of its previous cluster, which may have moved too.
  void announceAfterClusterChange(Consumer<? super Effect> out) {
    announce(members.sampleDown(config.bootstrapFanout(), random), out);
  }

  /// Handles [TimerKey.AnnounceToActive].
  void announceToActive(Consumer<? super Effect> out) {
    out.accept(new StartTimer(new TimerKey.AnnounceToActive(), config.announcePeriod()));
    announce(members.sampleActive(config.announceFanout(), null, random), out);
  }

  /// Handles [TimerKey.AnnounceToDown].
  void announceToDown(Consumer<? super Effect> out) {
    out.accept(new StartTimer(new TimerKey.AnnounceToDown(), config.announceDownPeriod()));
    announce(members.sampleDown(config.announceDownFanout(), random), out);
  }

  /// Brings the next announcement forward, because a feed with new information suggests that more
  /// is missing.
  void announceAgainSoon(Consumer<? super Effect> out) {
    out.accept(new StartTimer(new TimerKey.AnnounceToActive(), config.learningPeriod()));
  }

  private void announce(List<Member> recipients, Consumer<? super Effect> out) {
    for (Member member : recipients) {
      sender.send(member, new SwimBody.Announce(), out);
    }
  }
}
