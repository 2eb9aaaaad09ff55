package dev.verdigris.healthprotocol;

import static dev.verdigris.healthprotocol.InstanceDirectory.HOST;

import dev.verdigris.healthprotocol.PeerProber.Supervision;
import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Decides which of an owner's instances this node tests, as one of its probers or in their place.
record ProbeAssigner(
    ActorId self, PeerProber prober, FallbackProber fallback, InstanceDirectory directory) {

  /// @param remote the instances that ask for probes at all times
  /// @param rebooted the instances from before a reboot on which the probers do not agree
  void assign(
      Owner owner,
      Set<String> remote,
      Set<String> rebooted,
      List<ActorId> probers,
      boolean isDown,
      Duration unsupervisedMax,
      Moment now) {
    Outage outage = owner.outage;
    boolean isProber = probers.contains(self);
    var assignment =
        new PeerProber.Assignment(
            isProber
                ? instancesToProbe(owner, remote, isDown, unsupervisedMax)
                : Collections.emptySet(),
            isProber
                    && outage != null
                    && !outage.isEnding
                    && !outage.isExpired(unsupervisedMax, now)
                ? outage.dropped
                : Collections.emptySet(),
            owner.isSuspected && owner.hasAnnounced && !isDown ? owner.identity : null,
            supervisionOf(owner, isDown, now),
            id -> outage == null || outage.acceptsOpenPort(id, owner.restart, now),
            owner.isOnLoopback());
    prober.assign(owner.actor, assignment, now);

    var unreported = new LinkedHashSet<String>();
    if (!isProber) {
      unreported.addAll(rebooted);
      if (outage != null && !owner.actor.equals(self)) {
        unreported.addAll(fallback.unreported(owner.actor, outage, probers, now));
      }
    }
    unreported.removeIf(id -> !isProbeable(owner, id));
    fallback.assign(owner.actor, unreported, assignment, now);
  }

  private Set<String> instancesToProbe(
      Owner owner, Set<String> remote, boolean isDown, Duration unsupervisedMax) {
    Outage outage = owner.outage;
    var probed = new LinkedHashSet<>(RebootTracker.unconfirmed(owner));
    if (outage != null && !unsupervisedMax.isZero()) {
      probed.addAll(outage.kept.keySet());
      probed.removeIf(id -> !directory.mayOutliveOwner(owner.actor, id));
    }
    for (String id : remote) {
      if (outage == null || !(isDown || outage.dropped.contains(id))) {
        probed.add(id);
      }
    }
    probed.removeIf(id -> !isProbeable(owner, id));
    return probed;
  }

  private static Supervision supervisionOf(Owner owner, boolean isDown, Moment now) {
    Outage outage = owner.outage;
    if (outage == null || outage.isEnding) {
      return Supervision.ACTIVE;
    } else if (owner.restart.containsKey("") && outage.acceptsOpenPort("", owner.restart, now)) {
      return Supervision.RESTARTING;
    }
    return isDown && outage.returnedAt == null ? Supervision.DOWN : Supervision.IN_DOUBT;
  }

  boolean isProbeable(Owner owner, String instance) {
    return HealthEntry.canCarry(instance)
        && (!instance.equals(HOST) || owner.identity != null)
        && directory.isProbeable(owner.actor, instance, owner.isOnLoopback());
  }
}
