package dev.verdigris.healthprotocol;

import static dev.verdigris.healthprotocol.InstanceDirectory.HOST;

import dev.verdigris.collect.SmallCollections;
import dev.verdigris.healthprotocol.HealthEntry.Presence;
import dev.verdigris.healthprotocol.HostEvidence.Host;
import dev.verdigris.healthprotocol.HostEvidence.Row;
import dev.verdigris.healthprotocol.HostEvidence.Support;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the [HostEvidence] on an owner. It records the latest findings in the [Owner] and its [Outage], and
/// assigns the probes that supply the next ones.
final class EvidenceCollector {
  private final ActorId self;
  private final Ring ring;
  private final Gossip gossip;
  private final ProbeAssigner assigner;
  private final RebootTracker reboots;
  private final FallbackProber fallback;
  private final LocalProber localProber;
  private final Sweep sweep;
  private final IsolationDetector isolation;
  private final InstanceDirectory directory;
  private Duration unsupervisedMax;

  EvidenceCollector(
      Ring ring,
      Gossip gossip,
      ProbeAssigner assigner,
      RebootTracker reboots,
      LocalProber localProber,
      Sweep sweep,
      IsolationDetector isolation,
      Duration unsupervisedMax) {
    this.self = ring.self().actor();
    this.ring = ring;
    this.gossip = gossip;
    this.assigner = assigner;
    this.reboots = reboots;
    this.fallback = assigner.fallback();
    this.localProber = localProber;
    this.sweep = sweep;
    this.isolation = isolation;
    this.directory = assigner.directory();
    this.unsupervisedMax = unsupervisedMax;
  }

  void setUnsupervisedMax(Duration next) {
    unsupervisedMax = next;
  }

  /// @param remote the instances that ask for probes at all times
  HostEvidence collect(Owner owner, Set<String> remote, Moment now) {
    ActorId actor = owner.actor;
    Outage outage = owner.outage;
    Host host = factsOn(owner, now);
    List<ActorId> probers =
        outage == null && remote.isEmpty() && owner.reboot == null
            ? List.of()
            : ring.probersOf(actor);
    var rows = new LinkedHashMap<String, Row>();

    recordRemoteProbes(owner, remote, probers, now);
    if (outage != null && owner.hasLeft) {
      outage.kept.clear();
    } else if (outage != null) {
      addOutageRows(owner, outage, host, probers, rows, now);
    }
    Set<String> rebooted = reboots.applyFindings(owner, probers, unsupervisedMax, now);
    for (String id : RebootTracker.unconfirmed(owner)) {
      rows.put(id, rowOf(owner, id, Support.REFUTED, now));
    }
    assigner.assign(owner, remote, rebooted, probers, host.isDown(), unsupervisedMax, now);
    addUnaffectedRows(owner, host, remote, rows, now);
    if (localProber.isTesting(actor)) {
      for (String id : testLocally(owner, host, rows, now)) {
        rows.computeIfPresent(id, (_, row) -> row.withFailedLocalTests());
      }
    }
    owner.lastKnownUntil = Objects.requireNonNullElse(cutOffUntil(owner), owner.lastKnownUntil);
    return new HostEvidence(host, directory.instancesOf(actor), rows);
  }

  Host factsOn(Owner owner, Moment now) {
    Outage outage = owner.outage;
    Moment cutOffUntil = cutOffUntil(owner);
    boolean isDown =
        owner.actor.equals(self) ? owner.hasLeft : outage != null && outage.isDown(now);
    boolean isCutOff = cutOffUntil != null && cutOffUntil.isAfter(now);
    // An isolation ends before all owners have returned, and an owner returns before its results.
    boolean mayRecover =
        isolation.isIsolated()
            || isolation.isHealing()
            || (outage != null && outage.returnedAt != null);
    return new Host(
        isDown, isCutOff, mayRecover, ring.isUnreachable(owner.actor), !unsupervisedMax.isZero());
  }

  /// Returns when the last known instances of an owner expire, or null if it was not lost in an ongoing isolation.
  private @Nullable Moment cutOffUntil(Owner owner) {
    if (!isolation.isIsolated()) {
      return null;
    }
    Moment since =
        owner.outage == null
            ? sweep.unreachableSince(owner.actor)
            : isolation.isCutOffFrom(owner.actor) ? owner.outage.since : null;
    Duration usual = IsolationDetector.LAST_KNOWN_MAX;
    return since == null
        ? null
        : since.plus(usual.compareTo(unsupervisedMax) > 0 ? usual : unsupervisedMax);
  }

  /// An instance stays out until a prober reaches it, so that a change of probers does not bring it
  /// back for a moment.
  private void recordRemoteProbes(
      Owner owner, Set<String> remote, List<ActorId> probers, Moment now) {
    owner.unreachable.retainAll(probers.isEmpty() ? Collections.emptySet() : remote);
    for (String id : remote) {
      switch (Evidence.of(owner.actor, id, probers, ring, gossip, now)) {
        case CONFIRMED -> owner.unreachable.remove(id);
        case FAILING, UNREACHABLE -> {
          if (owner.actor.equals(self) || owner.unsupervisedSince() == null) {
            owner.unreachable = SmallCollections.writable(owner.unreachable, HashSet::new);
            owner.unreachable.add(id);
          }
        }
        case LOST, INCOMPLETE -> {} // during an outage, that decides
      }
    }
  }

  /// Applies the findings to each passing instance that its owner does not supervise, and adds its row.
  private void addOutageRows(
      Owner owner,
      Outage outage,
      Host host,
      List<ActorId> probers,
      Map<String, Row> rows,
      Moment now) {
    ActorId actor = owner.actor;
    Set<String> affected = affectedInstances(owner, outage, now);
    boolean isReturning = isReturning(owner, outage, now);
    Evidence onHost = fallback.evidenceOnHost(actor, outage, probers, now);
    outage.kept.keySet().retainAll(affected);
    for (String id : affected) {
      if (!directory.isPassing(actor, id)) {
        outage.kept.remove(id);
        continue;
      }
      boolean isDeregistered = owner.deregistering.containsKey(id);
      if (isDeregistered) {
        outage.drop(id);
      }
      HostStatus.Standing stored = owner.storedStanding(id);
      if (stored != null) {
        outage.resume(id, stored, now);
      }
      if (host.isCutOff() && host.isDown()) {
        // This node has no evidence yet on what it has just loaded.
        outage.awaitConfirmation(id, now);
      }
      Evidence found =
          host.doPeersProbe()
              ? findingsOn(owner, outage, id, probers, onHost, now)
              : Evidence.INCOMPLETE;
      boolean isBacked =
          outage.kept.containsKey(id) ? isReturning && outage.isBacked(id, now) : host.isCutOff();
      Support support;
      if (outage.keeps(id, found, isBacked, mayOutliveOwner(owner, outage, id, found, now), now)) {
        support = Support.KEPT;
      } else if (found == Evidence.FAILING || isDeregistered) {
        support = Support.REFUTED;
      } else {
        support = found == Evidence.CONFIRMED ? Support.CONFIRMED_TOO_LATE : Support.UNCONFIRMED;
      }
      rows.put(id, rowOf(owner, id, support, now));
    }
  }

  /// This node has no view of its own instances from before its start, so it adopts its peers'.
  private Set<String> affectedInstances(Owner owner, Outage outage, Moment now) {
    HealthLog log = gossip.logOf(owner.actor);
    if (outage.isEnding) {
      return owner.unsettled(log, now);
    }
    return owner.actor.equals(self) && log != null
        ? log.unchecked()
        : directory.instancesOf(owner.actor);
  }

  /// Probers withdraw when they see the owner return, which this node may see later. An
  /// announcement from well before the outage is no sign of that.
  private boolean isReturning(Owner owner, Outage outage, Moment now) {
    HealthLog log = gossip.logOf(owner.actor);
    return !owner.actor.equals(self)
        && (outage.returnedAt != null
            || (log != null
                && log.isPresenceRecent(Outage.UNBACKED_MAX, now)
                && log.isPresenceRecent(now.since(outage.since).plus(Outage.GRACE), now)
                && isNewerThan(log.presence(), owner.identity)));
  }

  private static boolean isNewerThan(@Nullable Presence presence, @Nullable Identity member) {
    return presence != null && member != null && presence.generation().isAfter(member.generation());
  }

  private Evidence findingsOn(
      Owner owner, Outage outage, String id, List<ActorId> probers, Evidence onHost, Moment now) {
    if (!directory.followsHost(owner.actor, id)) {
      return Evidence.of(owner.actor, id, probers, ring, gossip, now);
    }
    // An instance with a port may still be confirmed although its host's gossip port is blocked.
    // Once it is left out, only a test of that port brings it back.
    boolean isDecisive =
        (onHost == Evidence.CONFIRMED && !outage.isLeftOut(id, now))
            || !assigner.isProbeable(owner, id);
    Evidence found =
        fallback.evidenceOn(
            owner.actor, id, probers, isDecisive ? onHost : Evidence.INCOMPLETE, now);
    if (found != Evidence.INCOMPLETE || !fallback.isLostWhereKnown(owner.actor, id, probers, now)) {
      return found;
    }
    // Some of the probers suffice to leave a row out, but to drop it only together with its host.
    return onHost == Evidence.LOST ? Evidence.LOST : isDecisive ? Evidence.FAILING : found;
  }

  private boolean mayOutliveOwner(
      Owner owner, Outage outage, String id, Evidence found, Moment now) {
    return owner.actor.equals(self)
        || (!outage.isExpired(unsupervisedMax, now)
            && directory.mayOutliveOwner(owner.actor, id)
            && (found == Evidence.CONFIRMED
                || directory.followsHost(owner.actor, id)
                || assigner.isProbeable(owner, id)));
  }

  /// Adds the instances that are in doubt for another reason than an outage.
  private void addUnaffectedRows(
      Owner owner, Host host, Set<String> remote, Map<String, Row> rows, Moment now) {
    for (String id : remote) {
      if (owner.unreachable.contains(id)) {
        rows.putIfAbsent(id, rowOf(owner, id, Support.UNAFFECTED, now));
      }
    }
    if (host.failsSweep() || localProber.isTesting(owner.actor)) {
      for (String id : directory.instancesOf(owner.actor)) {
        if (!rows.containsKey(id) && directory.isPassing(owner.actor, id)) {
          rows.put(id, rowOf(owner, id, Support.UNAFFECTED, now));
        }
      }
    }
  }

  private Row rowOf(Owner owner, String id, Support support, Moment now) {
    return new Row(support, wasLastKnown(owner, id, now), owner.unreachable.contains(id), false);
  }

  /// Where peers do not probe, an isolated node keeps the lost instances as unsupervised.
  private boolean wasLastKnown(Owner owner, String id, Moment now) {
    Verdict previous = owner.status.verdictOf(id);
    return owner.status.liveness() == NodeLiveness.UNREACHABLE
        && owner.lastKnownUntil.isAfter(now)
        && (previous == Verdict.LAST_KNOWN
            || (previous == Verdict.UNSUPERVISED && unsupervisedMax.isZero()));
  }

  /// Lets the [LocalProber] test the instances that are otherwise usable, or ends its tests.
  ///
  /// @return those that this node cannot connect to
  private List<String> testLocally(Owner owner, Host host, Map<String, Row> rows, Moment now) {
    ActorId actor = owner.actor;
    List<String> usable =
        directory.instancesOf(actor).stream()
            .filter(
                id -> rows.containsKey(id) && VerdictPolicy.isUsableIfReachable(host, rows.get(id)))
            .toList();
    var tested = new LinkedHashSet<>(usable);
    tested.removeIf(id -> !assigner.isProbeable(owner, id));
    // An instance that is only left out returns with a prober's next confirmation.
    boolean isAnyUnconfirmed =
        tested.isEmpty()
            ? owner.outage != null && !owner.outage.kept.isEmpty()
            : tested.stream().anyMatch(id -> !localProber.isReachable(actor, id));
    // The probers answer for an owner that is down, unless this node has a problem of its own.
    if ((host.isDown() && isolation.isCutOffFrom(actor))
        || (ring.find(actor) == null && !isAnyUnconfirmed)
        || !directory.isHost(actor)) {
      localProber.unwatch(actor, now);
      return List.of();
    }
    localProber.assign(actor, tested, now);
    boolean isHostUnreachable = tested.contains(HOST) && localProber.isUnreachable(actor, HOST);
    return usable.stream()
        .filter(id ->
            tested.contains(id)
                ? localProber.isUnreachable(actor, id)
                : isHostUnreachable && directory.followsHost(actor, id))
        .toList();
  }
}
