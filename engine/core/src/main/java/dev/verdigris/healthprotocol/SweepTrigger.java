package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayDeque;

/// Decides when a fault is too wide to wait for a verdict on each member, so that a [Sweep] is due.
/// The members that a node probes are a random sample, so what holds for several of them holds for
/// many others.
final class SweepTrigger {
  /// With up to this many other members, the membership protocol probes each within two seconds.
  private static final int UNSWEPT_MEMBERS_MAX = 8;

  /// The same after a start, where only one period of probes is fast enough.
  private static final int UNSWEPT_AT_START_MAX = 4;

  private static final int SILENT_MEMBERS_MIN = 3;

  /// The time in which the membership protocol probes all neighbors of a large cluster.
  private static final Duration SILENCE_WINDOW = Duration.ofSeconds(6);

  private static final int MEMBERS_PER_SUSPECT_MAX = 8;
  private static final Duration INTERVAL_MIN = Duration.ofSeconds(5);

  /// How long a peer's announcement of a broken link casts doubt on the members that are suspected or return.
  private static final Duration LINK_DOUBT = Duration.ofSeconds(30);

  private final Ring ring;
  private final Gossip gossip;
  private final Sweep sweep;
  private final Moment startedAt;

  /// When the latest members fell silent, oldest first.
  private final ArrayDeque<Moment> silentAt = new ArrayDeque<>();

  private Moment nextSweep = Moment.START;
  private Moment linkDoubtedUntil;
  private int suspicionsAtStart;
  private boolean hasSwept;
  private boolean isRequested;
  private boolean hasManySuspects;

  /// Whether this node has announced a broken link since it last reached all owners.
  private boolean hasAnnounced;

  SweepTrigger(Ring ring, Gossip gossip, Sweep sweep, Moment now) {
    startedAt = now;
    linkDoubtedUntil = now;
    this.ring = ring;
    this.gossip = gossip;
    this.sweep = sweep;
  }

  boolean isEnabled() {
    return ring.memberCount() > UNSWEPT_MEMBERS_MAX;
  }

  /// Returns whether more members are probably silent than are suspected so far. What a node learns
  /// just after its start is old.
  boolean isWideFaultUnderWay(Moment now) {
    return !isStarting(now)
        && ((isEnabled() && ring.memberCount() > ring.reachableCount() + 1)
            || (hasSwept && nextSweep.isAfter(now)));
  }

  private boolean isStarting(Moment now) {
    return startedAt.plus(SILENCE_WINDOW).isAfter(now);
  }

  /// Returns whether the silence of a member would tell this node and its peers nothing new.
  boolean isExplained(ActorId member) {
    return hasAnnounced && ring.isUnreachable(member);
  }

  /// Reports that a member has answered no direct ping for a second.
  void onSilent(ActorId member, Moment now) {
    if (!ring.isUnreachable(member)) {
      silentAt.add(now);
      if (silentAt.size() == SILENT_MEMBERS_MIN) {
        isRequested |= silentAt.remove().plus(SILENCE_WINDOW).isAfter(now) && isEnabled();
      }
    }
  }

  /// A node that has just started pings no silent member, because it does not know yet which ones
  /// would answer. Its first suspicions stand in for that.
  void onSuspected(ActorId member, Moment now) {
    if (linkDoubtedUntil.isAfter(now)) {
      sweep.test(member); // a prober on its side of the link may keep its instances
    }
    if (isStarting(now) && ++suspicionsAtStart == SILENT_MEMBERS_MIN) {
      isRequested |= ring.memberCount() > UNSWEPT_AT_START_MAX;
    }
  }

  /// Repeats a sweep that has started before this node had loaded all owners.
  void onOwnerLoaded(Moment now) {
    if (hasSwept) {
      isRequested = true;
      nextSweep = now;
    }
  }

  /// Reports that a member stays silent although it is not suspected. Most nodes on the other side of
  /// that link never probe this one, so it asks them to.
  void onBrokenLink(ActorId member, Moment now) {
    if (isEnabled() && !isExplained(member)) {
      isRequested = true;
      if (!hasAnnounced || !nextSweep.isAfter(now)) {
        gossip.append(new HealthEntry.BrokenLink(), now);
      }
      hasAnnounced = true;
    }
  }

  void onBrokenLinkAnnounced(ActorId source, Moment now) {
    linkDoubtedUntil = now.plus(LINK_DOUBT);
    sweep.test(source);
  }

  /// Returns whether a member that is reported alive may still be out of this node's reach. One that has
  /// lost most of its links is suspected again and again, and may never announce a broken link itself.
  boolean mayLinkBeBroken(Moment now) {
    return sweep.hasUnreachable() || linkDoubtedUntil.isAfter(now);
  }

  /// Announces a lasting broken link again, for the nodes that start later.
  void repeatAnnouncement(Moment now) {
    if (hasAnnounced) {
      gossip.append(new HealthEntry.BrokenLink(), now);
    }
  }

  /// Returns whether a sweep must start now.
  boolean takeDue(Moment now) {
    boolean hadManySuspects = hasManySuspects;
    hasManySuspects =
        ring.memberCount() - ring.reachableCount()
            >= Math.max(SILENT_MEMBERS_MIN, ring.memberCount() / MEMBERS_PER_SUSPECT_MAX);
    isRequested |= isEnabled() && hasManySuspects && !hadManySuspects;
    hasAnnounced &= isRequested || sweep.isBusy();
    if (!isRequested || nextSweep.isAfter(now)) {
      return false;
    }
    isRequested = false;
    hasSwept = true;
    nextSweep = now.plus(INTERVAL_MIN);
    return true;
  }
}
