package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies updates about other members to the member list, and keeps everything that depends on
/// the list consistent: the gossip queue, timers, events and counters.
final class MembershipUpdater {
  /// About as many updates as one packet carries.
  private static final int PROMPT_UPDATES_MAX = 16;

  private static final Duration RECOVERY_WINDOW = Duration.ofSeconds(5);

  /// The time within which every member learns of a new generation.
  private static final Duration SPREAD_TIME = Duration.ofSeconds(5);

  private final Duration removeDownAfter;
  private final Duration minSuspicionTimeout;
  private final LocalMember self;
  private final Members members;
  private final Dissemination dissemination;
  private final FlapDamping damping;
  private final Probe probe;
  private final SuspicionTimer suspicionTimer;
  private final LatencyZones zones;
  private final Reconnector reconnector;
  private final SwimCounters counters;

  /// When a member last turned out to be alive more than a minimum timeout after its suspicion.
  private @Nullable Moment recoveredAt;

  MembershipUpdater(
      SwimConfig config,
      LocalMember self,
      Members members,
      Dissemination dissemination,
      FlapDamping damping,
      Probe probe,
      SuspicionTimer suspicionTimer,
      LatencyZones zones,
      Reconnector reconnector,
      SwimCounters counters) {
    this.removeDownAfter = config.joining().removeDownAfter();
    this.minSuspicionTimeout = config.suspecting().minTimeout();
    this.self = self;
    this.members = members;
    this.dissemination = dissemination;
    this.damping = damping;
    this.probe = probe;
    this.suspicionTimer = suspicionTimer;
    this.zones = zones;
    this.reconnector = reconnector;
    this.counters = counters;
  }

  /// Restores a member from an earlier run. A member that was active counts as alive until a probe
  /// fails.
  void restore(PersistedMember persisted, Consumer<? super Effect> out) {
    MemberUpdate update = persisted.update();
    if (!Members.isPlausible(update)) {
      return;
    }
    if (self.hasActorId(update.member().actor())) {
      if (self.isPlausibleGeneration(update.member().generation())) {
        self.observeGeneration(update.member().generation());
      }
      return;
    }
    boolean active = update.liveness().isActive() && self.isSameCluster(update.member());
    Liveness liveness = active ? Liveness.ALIVE : Liveness.DOWN;
    MemberUpdate restored =
        liveness == update.liveness()
            ? update
            : new MemberUpdate(
                update.member(), update.incarnation(), liveness, List.of(), update.zone());
    MemberChange change = members.apply(restored, false);
    if (change != null) {
      if (persisted.rttMin() != null) {
        members.recordRoundTrip(change.member(), persisted.rttMin());
      }
      onChanged(change, DownReason.REPORTED, out);
      change.member().isStoredAsDown = !active;
    }
  }

  /// Applies an update about another member and queues it for gossip.
  ///
  /// @param direct whether the update comes from the member itself
  /// @param reason the reason to report if the member goes down
  /// @return whether the update changed the member's state or zone
  boolean apply(
      MemberUpdate update,
      boolean direct,
      DownReason reason,
      Moment now,
      Consumer<? super Effect> out) {
    removeImplausibleGeneration(update.member(), out);
    MemberChange change = members.apply(update, direct);
    if (change == null) {
      reconnector.onOverruled(update, out);
      // The zone is not news to others if it comes from a list of members.
      return update.zone() != 0
          && members.assignZone(update.member().actor(), update.zone()) != null;
    }
    if (change.isSuspicion()) {
      change.member().suspectedAt = now;
    } else if (change.isRecovery()
        && now.since(change.member().suspectedAt).compareTo(minSuspicionTimeout) > 0) {
      recoveredAt = now;
    }
    queueForGossip(change, now);
    onChanged(change, reason, out);
    if (change.isConfirmation() && change.member().accusedAt() != null) {
      suspicionTimer.schedule(change.member(), now, out);
    }
    return true;
  }

  /// Returns whether members are recovering late while gossip has a backlog, as after a partition. The
  /// absence of a refutation then proves nothing.
  boolean mayRefutationsBeDelayed(Moment now) {
    return dissemination.size() > PROMPT_UPDATES_MAX
        && recoveredAt != null
        && now.since(recoveredAt).compareTo(RECOVERY_WINDOW) < 0;
  }

  /// Discards all pending gossip and probes and marks every member as down, because this node is
  /// moving to another cluster.
  void abandonCluster(Consumer<? super Effect> out) {
    dissemination.clear();
    zones.discardPendingUpdates();
    probe.end();
    for (Member member : members.all()) {
      markDownWithoutGossip(member, DownReason.OTHER_CLUSTER, out);
    }
  }

  /// Handles `TimerKey.RemoveMember` by removing the member if it is still down.
  void expire(ActorId actor) {
    members.removeIfDown(actor);
  }

  /// Removes a known generation that would supersede `incoming` but lies implausibly far in the
  /// future. It was accepted while the local clock was also far ahead, which has been corrected.
  private void removeImplausibleGeneration(Identity incoming, Consumer<? super Effect> out) {
    Member member = members.find(incoming.actor());
    if (member == null
        || !member.identity().supersedes(incoming)
        || self.isPlausibleGeneration(member.identity().generation())) {
      return;
    }
    markDownWithoutGossip(member, DownReason.REPORTED, out);
    members.removeIfDown(incoming.actor());
    dissemination.remove(incoming.actor());
  }

  /// Adopts a verdict that the other members have reached long ago. Listeners see a suspicion first,
  /// because a member that goes down without one has left.
  void markFailedWithoutGossip(Member member, Consumer<? super Effect> out) {
    member.omittedUntilMillis = self.identity().generation().unixMillis() - SPREAD_TIME.toMillis();
    MemberChange change =
        members.apply(
            new MemberUpdate(member.identity(), member.state().incarnation(), Liveness.SUSPECT),
            false);
    if (change != null) {
      onChanged(change, DownReason.REPORTED, out);
    }
    markDownWithoutGossip(member, DownReason.REPORTED, out);
  }

  private void markDownWithoutGossip(
      Member member, DownReason reason, Consumer<? super Effect> out) {
    MemberChange change = members.apply(member.toDownUpdate(), false);
    if (change != null) {
      onChanged(change, reason, out);
    }
  }

  private void queueForGossip(MemberChange change, Moment now) {
    Member member = change.member();
    if (!change.isConfirmation()) {
      damping.recordChange(member, change.isReturn(), now);
    }
    if (!member.isDamped) {
      dissemination.add(member.state());
    } else if (!change.isConfirmation()) { // confirmations do not count against such a member
      dissemination.addDamped(member.state());
    }
  }

  private void onChanged(MemberChange change, DownReason reason, Consumer<? super Effect> out) {
    MembershipInvariants.checkChange(change, reason);
    if (change.evicted() != null) {
      dissemination.remove(change.evicted());
    }
    counters.ups += change.isUp() ? 1 : 0;
    counters.downs += change.isDown() ? 1 : 0;
    counters.suspicions += change.isSuspicion() ? 1 : 0;
    change.emitEffects(removeDownAfter, reason, out);
    reconnector.onChanged(change, out);
  }
}
