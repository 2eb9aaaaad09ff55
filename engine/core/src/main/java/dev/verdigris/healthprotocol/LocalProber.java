package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/// Finds the instances that this node cannot use, although other nodes reach their owner.
///
/// When a member misses a direct ping, this node pings it until it answers. Meanwhile it tests the
/// ports of that member's instances. It runs no checks: either the member still announces their
/// results, or its probers take over. The findings are never announced.
final class LocalProber {
  /// A member that has failed is suspected well within this many rounds.
  private static final int BROKEN_LINK_ROUNDS = 2 * PeerProber.ATTEMPTS;

  /// Ports are tested together with this ping, so that one lost packet causes no tests.
  private static final int PINGS_BEFORE_TESTS = 2;

  /// Most outages are short, so the first five seconds have a ping in every round.
  private static final int FREQUENT_PINGS = 5 * PeerProber.ATTEMPTS;

  private static final class Watched {
    final Identity member;
    int rounds;
    int unsuspectedRounds;

    Watched(Identity member) {
      this.member = member;
    }
  }

  private final int membersMax;
  private final Ring ring;
  private final SweepTrigger trigger;
  private final Gossip gossip;
  private final PeerProber prober;
  private final Consumer<ActorId> onChange;
  private final Map<ActorId, Watched> watched = new LinkedHashMap<>();

  /// @param onChange receives each owner whose instances must be assigned or judged again
  LocalProber(
      HealthLimits limits,
      Ring ring,
      SweepTrigger trigger,
      Gossip gossip,
      InstanceDirectory directory,
      Consumer<HealthEffect> out,
      Consumer<ActorId> onChange) {
    membersMax = limits.pingedMax();
    this.ring = ring;
    this.trigger = trigger;
    this.gossip = gossip;
    this.onChange = onChange;
    prober =
        new PeerProber(
            gossip,
            limits,
            (owner, instance) -> directory.planOf(owner, instance).withoutChecks(),
            out,
            () -> 0,
            (seen, _) -> onChange.accept(seen.owner()));
  }

  /// @return false if too many members are watched
  boolean watch(Identity member) {
    if (watched.size() < membersMax) {
      watched.putIfAbsent(member.actor(), new Watched(member));
    }
    return watched.containsKey(member.actor());
  }

  /// Ends the pings and tests of a member that has answered, or no longer matters.
  void unwatch(ActorId member, Moment now) {
    if (watched.containsKey(member)) {
      assign(member, Collections.emptySet(), now);
      watched.remove(member);
      onChange.accept(member);
    }
  }

  /// Returns whether a member has left so many pings unanswered that its ports are tested.
  boolean isTesting(ActorId member) {
    Watched each = watched.get(member);
    return each != null && each.rounds >= PINGS_BEFORE_TESTS;
  }

  /// Sets the instances of a watched member whose ports are tested.
  void assign(ActorId owner, Set<String> instances, Moment now) {
    prober.assign(
        owner,
        new PeerProber.Assignment(
            instances,
            Collections.emptySet(),
            null,
            PeerProber.Supervision.ACTIVE,
            _ -> true,
            Objects.requireNonNull(watched.get(owner)).member.address().isLoopback()),
        now);
  }

  boolean isReachable(ActorId owner, String instance) {
    return prober.findingOn(owner, instance).confirms();
  }

  /// Once the first tests have had time to fail, an instance that appears or recovers must pass one.
  boolean isUnreachable(ActorId owner, String instance) {
    Finding finding = prober.findingOn(owner, instance);
    int rounds = Objects.requireNonNull(watched.get(owner)).rounds;
    return finding == Finding.UNREACHABLE
        || (!finding.confirms() && rounds > PINGS_BEFORE_TESTS + 2 * PeerProber.ATTEMPTS);
  }

  boolean isBusy() {
    return !watched.isEmpty();
  }

  /// Pings in every round at first, and then once per second.
  void runRound(Moment now) {
    watched.forEach((actor, each) -> {
      if (++each.rounds == PINGS_BEFORE_TESTS) {
        onChange.accept(actor);
      }
      if (each.rounds == PeerProber.ATTEMPTS) {
        trigger.onSilent(actor, now);
      }
      if (ring.isUnsuspected(actor) && ++each.unsuspectedRounds == BROKEN_LINK_ROUNDS) {
        trigger.onBrokenLink(actor, now);
      }
      if (each.rounds <= FREQUENT_PINGS || each.rounds % PeerProber.ATTEMPTS == 0) {
        gossip.send(each.member, new HealthPacket.Ping());
      }
    });
    prober.runRound(now);
  }

  void onPortTested(ActorId owner, String instance, boolean isOpen, Moment now) {
    prober.onPortTested(owner, instance, isOpen, now);
  }
}
