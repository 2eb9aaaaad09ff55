package dev.verdigris.healthprotocol;

import static dev.verdigris.healthprotocol.InstanceDirectory.HOST;
import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.collect.SmallCollections;
import dev.verdigris.healthprotocol.HealthEntry.Presence;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tracks the state of every owner from the membership, the logs and the directory. When one of those changes,
/// and in every round while a verdict depends on time, it passes the owner through [EvidenceCollector] and
/// [VerdictPolicy], and publishes a changed status.
///
/// An owner's state is stored in its [Outage]. *Supervising* has none, *suspected* and *down* differ in
/// [Outage#isDown], *returned* has [Outage#returnedAt], and *resuming* is [Outage#isEnding]. An owner
/// that was down still counts as down while it is *returned*. An unknown owner starts as *down*, and one that this
/// node's previous run knew starts as that run [left it][#restore].
///
/// | State | Event | Next state |
/// |---|---|---|
/// | down, and never a member | it is alive | supervising; returned, if clients may have seen it down |
/// | supervising, resuming | it is suspected | suspected |
/// | any but down | it is declared down | down. If a peer reports that, and this node has no suspicion: suspected, and down after [#DOUBT_PERIOD] |
/// | suspected, down | it is alive | returned |
/// | returned | it is suspected | suspected, or down if it has been down in this outage |
/// | returned | its generation is unchanged, its current log is complete and announces no restart, or the [wait][#ANNOUNCEMENT_WAIT] is over | resuming |
/// | resuming | none of its instances is [unsettled][Owner#unsettled] | supervising |
/// | any | its log says that this generation has left | down, and no instance is kept |
/// | down after leaving | it is a member, and its log no longer says so | returned |
/// | any with an outage | another actor takes over its node | down. The successor continues the outage, as returned if it is alive |
final class OwnerMonitor implements Sweep.Owners {
  /// A member that is reported down without a suspicion has usually left. But a verdict on a generation
  /// that this node has not seen is accepted unchecked, and may be false, so the member has this long to rejoin.
  static final Duration DOUBT_PERIOD = Duration.ofSeconds(2);

  /// How long an owner that has returned may take to announce itself, before its rows count alone.
  static final Duration ANNOUNCEMENT_WAIT = Duration.ofSeconds(10);

  /// The same for an owner that has never announced, and may not run discovery at all.
  static final Duration FIRST_ANNOUNCEMENT_WAIT = Duration.ofSeconds(1);

  /// How long a request to deregister an instance waits for an outage of its owner. An owner that is
  /// up has obeyed or rejected it by then.
  private static final Duration REQUEST_WAIT = Duration.ofSeconds(30);

  private final ActorId self;
  private final Ring ring;
  private final Gossip gossip;
  private final PeerProber prober;
  private final LocalProber localProber;
  private final FallbackProber fallback;
  private final ProbeAssigner assigner;
  private final RebootTracker reboots;
  private final EvidenceCollector collector;
  private final Sweep sweep;
  private final SweepTrigger trigger;
  private final InstanceDirectory directory;
  private final Consumer<HealthEffect> out;
  private final IsolationDetector isolation = new IsolationDetector();
  private final Map<ActorId, Owner> owners = new LinkedHashMap<>();
  private final LinkedHashSet<ActorId> outdated = new LinkedHashSet<>();

  /// The owners whose verdicts depend on time.
  private final Set<ActorId> pending = new LinkedHashSet<>();

  /// The owners whose instances are probed without an outage.
  private final Set<ActorId> remotelyProbed = new LinkedHashSet<>();

  /// The owners that are members again, but whose announcements have not arrived.
  private final LinkedHashSet<ActorId> awaited = new LinkedHashSet<>();

  private HealthProtocol.Settings settings;

  OwnerMonitor(
      Ring ring,
      Gossip gossip,
      PeerProber prober,
      LocalProber localProber,
      FallbackProber fallback,
      Sweep sweep,
      SweepTrigger trigger,
      InstanceDirectory directory,
      HealthProtocol.Settings settings,
      Consumer<HealthEffect> out) {
    this.self = ring.self().actor();
    this.ring = ring;
    this.gossip = gossip;
    this.prober = prober;
    this.localProber = localProber;
    this.fallback = fallback;
    this.sweep = sweep;
    this.trigger = trigger;
    this.directory = directory;
    this.settings = settings;
    this.out = out;
    assigner = new ProbeAssigner(self, prober, fallback, directory);
    reboots = new RebootTracker(ring, gossip, assigner);
    collector =
        new EvidenceCollector(
            ring,
            gossip,
            assigner,
            reboots,
            localProber,
            sweep,
            isolation,
            settings.unsupervisedMax());
  }

  void restore(ActorId actor, HostStatus stored, Moment now) {
    Owner owner = owner(actor, now);
    owner.bootId = stored.bootId();
    owner.reboot = stored.reboot();
    if (actor.equals(self) || stored.member() == null) {
      return;
    }
    owner.restore(stored, now);
    if (stored.verdict() == Verdict.LAST_KNOWN && stored.silence() != null) {
      isolation.addLost(actor, now);
    } else if (stored.verdict() == Verdict.LAST_KNOWN
        || stored.verdict() == Verdict.UNREACHABLE_FROM_HERE) {
      sweep.presumeUnreachable(actor, this, now);
    }
  }

  void configure(HealthProtocol.Settings next) {
    if (next.isServing() && !settings.isServing()) {
      outdated.addAll(owners.keySet());
    }
    settings = next;
    collector.setUnsupervisedMax(next.unsupervisedMax());
  }

  private Owner owner(ActorId actor, Moment now) {
    outdated.add(actor);
    return owners.computeIfAbsent(actor, _ -> new Owner(actor, now));
  }

  @Override
  public void markOutdated(ActorId actor) {
    outdated.add(actor);
  }

  @Override
  public @Nullable Identity identityOf(ActorId actor) {
    Owner owner = owners.get(actor);
    return owner != null && (ring.find(actor) != null || pending.contains(actor))
        ? owner.identity
        : null;
  }

  /// The host is the last choice, because a firewall that rejects connections passes its test.
  @Override
  public List<String> testableInstancesOf(ActorId actor, boolean arePassing) {
    List<String> registered =
        directory.instancesOf(actor).stream()
            .filter(id -> !directory.followsHost(actor, id))
            .filter(id -> directory.isPassing(actor, id) == arePassing && isProbeable(actor, id))
            .toList();
    return registered.isEmpty()
            && arePassing
            && isProbeable(actor, HOST)
            && directory.isPassing(actor, HOST)
        ? List.of(HOST)
        : registered;
  }

  /// Returns the other owners whose instances may be in the answers.
  List<ActorId> ownersToSweep() {
    return owners.keySet().stream()
        .filter(actor -> identityOf(actor) != null && directory.isHost(actor))
        .toList();
  }

  void onPingUnanswered(Identity member) {
    if (!trigger.isExplained(member.actor()) && !localProber.watch(member)) {
      sweep.test(member.actor());
    }
  }

  /// Tests whether this node reaches a member. In a large cluster, that must cost no handshake.
  private void testFromHere(Identity member) {
    if (trigger.isEnabled() || !localProber.watch(member)) {
      sweep.test(member.actor());
    }
  }

  void onAlive(Identity member, Moment now) {
    Owner owner = owner(member.actor(), now);
    if (owner.identity == null && !(settings.isServing() && directory.isOwner(owner.actor))) {
      owner.outage = null; // no client has been told that it is down
    }
    if (owner.identity == null && !directory.isOwner(owner.actor)) {
      continueHostAt(owner, member.address(), now);
    }
    if (owner.wasBehindBrokenLink && owner.outage != null && owner.outage.isDown(now)) {
      sweep.presumeUnreachable(owner.actor, this, now); // it may have rejoined through other nodes
    } else if (!member.equals(owner.identity)) {
      sweep.onRejoined(owner.actor);
    } else if (owner.isSuspected && isLostAtAProber(owner.actor)) {
      // Its refutation may have come through the only link that it has left.
      if (trigger.isEnabled() && areAllLeftOut(owner)) {
        sweep.presumeUnreachable(owner.actor, this, now);
      } else {
        testFromHere(member);
      }
    }
    owner.identity = member;
    owner.isSuspected = false;
    owner.hasLeft = false;
    if (isolation.isCutOffFrom(owner.actor) || trigger.mayLinkBeBroken(now)) {
      testFromHere(member); // a node that cannot send may still hear the owner rejoin
    }
    isolation.removeLost(owner.actor);
    if (owner.outage != null && owner.outage.returnedAt == null) {
      owner.outage.returnedAt = now;
    }
  }

  /// A host without a node in the catalog is known by its address, so a new actor there continues its outage.
  /// The listed actor keeps its own, because the new one may be a former actor from a peer's outdated list.
  private void continueHostAt(Owner next, NodeAddress address, Moment now) {
    for (Owner each : owners.values()) {
      if (each.outage != null
          && each.identity != null
          && each.identity.address().equals(address)
          && directory.isHost(each.actor)
          && !directory.isOwner(each.actor)) {
        continueOutage(each, each.outage, next, now);
        return;
      }
    }
  }

  private boolean areAllLeftOut(Owner owner) {
    List<String> testable = testableInstancesOf(owner.actor, true);
    return !testable.isEmpty()
        && directory.instancesOf(owner.actor).stream()
            .filter(id -> directory.isPassing(owner.actor, id))
            .allMatch(id -> owner.status.verdictOf(id) == Verdict.DROPPED);
  }

  private boolean isLostAtAProber(ActorId actor) {
    for (ActorId each : ring.probersOf(actor)) {
      HealthLog log = gossip.logOf(each);
      for (String id : directory.instancesOf(actor)) {
        HealthEntry.Observation seen = log == null ? null : log.observation(actor, id);
        if (seen != null && seen.finding() == HealthEntry.Finding.LOST) {
          return true;
        }
      }
    }
    return false;
  }

  void onSuspected(Identity member, Moment now) {
    Owner owner = owner(member.actor(), now);
    owner.beginOutage(now);
    owner.identity = member;
    owner.isSuspected = true;
    isolation.addLost(owner.actor, now);
    trigger.onSuspected(owner.actor, now);
  }

  void onDown(Identity member, Event.DownReason reason, Moment now) {
    Owner owner = owner(member.actor(), now);
    Outage outage = owner.beginOutage(now);
    if (outage.downAt == null) {
      judge(owner, now); // the instances that pass now are kept
      boolean isDoubted = reason == Event.DownReason.REPORTED && !owner.isSuspected;
      outage.downAt = isDoubted ? now.plus(DOUBT_PERIOD) : now;
      // Probers have had no time, or may all be silent too without being suspected yet.
      if (!owner.isSuspected || trigger.isWideFaultUnderWay(now)) {
        List.copyOf(outage.kept.keySet()).forEach(id -> outage.back(id, now));
      }
    }
    isolation.onDown(owner.actor, reason);
    owner.identity = member;
    owner.isSuspected = false;
  }

  void onRestartAnnounced(ActorId actor, HealthEntry.Restart entry, Moment now) {
    long millis = Math.clamp(entry.keepMillis(), 0, settings.unsupervisedMax().toMillis());
    Owner owner = owner(actor, now);
    Moment since = unsupervisedSince(actor);
    owner.restart = SmallCollections.writable(owner.restart, LinkedHashMap::new);
    owner.restart.putIfAbsent(
        entry.instance(), (since == null ? now : since).plus(Duration.ofMillis(millis)));
  }

  /// Drops an instance if its owner is, or soon turns out to be, unable to deregister it.
  void onDeregistrationRequested(HealthEntry.DeregistrationRequest request, Moment now) {
    if (directory.isTargetOf(request)) {
      Owner owner = owner(request.owner(), now);
      owner.deregistering = SmallCollections.writable(owner.deregistering, LinkedHashMap::new);
      owner.deregistering.put(request.instance(), now);
    }
  }

  void onRegistration(ActorId actor, String instance, Moment now) {
    owner(actor, now).deregistering.remove(instance);
  }

  /// Continues the outage of an actor with the one that has taken over its node.
  void onOwnerReplaced(ActorId before, @Nullable ActorId after, Moment now) {
    isolation.removeLost(before);
    Owner previous = owner(before, now);
    Outage outage = previous.outage;
    if (after != null && previous.bootId != null) {
      owner(after, now).bootId = previous.bootId;
      owner(after, now).reboot = previous.reboot;
    }
    previous.standingBeforeLoad = null;
    if (after != null && !after.equals(self) && outage != null) {
      continueOutage(previous, outage, owner(after, now), now);
      previous.outage = Outage.unwitnessed(now);
    }
  }

  private void continueOutage(Owner previous, Outage outage, Owner next, Moment now) {
    next.outage = outage.copy();
    next.outage.returnedAt = ring.find(next.actor) == null || next.isSuspected ? null : now;
    next.status = previous.status;
    next.lastKnownUntil = previous.lastKnownUntil;
    next.hasAnnounced |= previous.hasAnnounced;
  }

  OwnerStatus statusOf(ActorId actor) {
    Owner owner = owners.get(actor);
    return owner == null ? OwnerStatus.UP : owner.status;
  }

  /// Returns since when an owner does not supervise its instances, or null if it does.
  @Nullable Moment unsupervisedSince(ActorId actor) {
    Owner owner = owners.get(actor);
    return owner == null || actor.equals(self) ? null : owner.unsupervisedSince();
  }

  boolean hasOutageExpired(ActorId actor, Moment now) {
    Moment since = unsupervisedSince(actor);
    return since != null && !since.plus(settings.unsupervisedMax()).isAfter(now);
  }

  boolean hasAnnouncedRestart(ActorId actor) {
    Owner owner = owners.get(actor);
    return owner != null && owner.restart.containsKey("");
  }

  boolean hasLeft(ActorId actor) {
    Owner owner = owners.get(actor);
    return owner != null && owner.hasLeft;
  }

  boolean predatesReboot(ActorId actor, String instance) {
    Owner owner = owners.get(actor);
    return owner != null && owner.reboot != null && owner.reboot.unconfirmed().contains(instance);
  }

  boolean isProbeable(ActorId actor, String instance) {
    Owner owner = owners.get(actor);
    return assigner.isProbeable(owner == null ? new Owner(actor, Moment.START) : owner, instance);
  }

  /// Requires that the owner's host [is probeable][#isProbeable].
  NodeAddress addressOf(ActorId actor) {
    return Objects.requireNonNull(Objects.requireNonNull(owners.get(actor)).identity).address();
  }

  boolean isServing() {
    return settings.isServing();
  }

  boolean isIsolated() {
    return isolation.isIsolated();
  }

  boolean isBusy() {
    return !pending.isEmpty();
  }

  Set<ActorId> awaited() {
    return Collections.unmodifiableSet(awaited);
  }

  /// Returns an owner whose announcement is overdue, each in turn. There must be one.
  ActorId nextAwaited() {
    awaited.addLast(awaited.getFirst());
    return awaited.getLast();
  }

  void markPendingOutdated() {
    outdated.addAll(pending);
  }

  /// Forgets the actors that are neither members nor hosts, and revisits the verdicts that change
  /// slowly with time.
  void expire(Moment now) {
    for (ActorId actor : owners.keySet().stream().filter(this::isObsolete).toList()) {
      owners.remove(actor);
      out.accept(new HealthEffect.HostChanged(actor, null));
    }
    Predicate<Moment> isExpired = at -> now.isAfter(at.plus(REQUEST_WAIT));
    for (Owner owner : owners.values()) {
      if (owner.outage == null) {
        owner.deregistering.values().removeIf(isExpired);
      }
      if (owner.status.liveness() == NodeLiveness.UNREACHABLE
          && !collector.factsOn(owner, now).isCutOff()) {
        outdated.add(owner.actor);
      }
    }
  }

  private boolean isObsolete(ActorId actor) {
    return settings.isServing() // until then, the directory may lack an owner
        && !actor.equals(self)
        && ring.find(actor) == null
        && !directory.isHost(actor)
        && !pending.contains(actor)
        && !localProber.isTesting(actor)
        && !fallback.tests.owners().contains(actor)
        && !prober.owners().contains(actor);
  }

  /// Revisits the owners whose instances are being probed.
  void markProbedOutdated() {
    outdated.addAll(prober.owners());
    outdated.addAll(fallback.tests.owners());
    outdated.addAll(remotelyProbed);
  }

  /// Judges the owners whose inputs have changed.
  void judgeOutdated(Moment now) {
    if (isolation.update(
        ring.reachableCount(), ring.unreachableUnsuspectedCount(), settings.distrustsSelf(), now)) {
      outdated.addAll(owners.keySet());
    }
    if (ring.takeChanged()) {
      outdated.addAll(remotelyProbed);
    }
    while (!outdated.isEmpty()) { // a changed finding of this node outdates its owner once more
      ActorId actor = outdated.removeFirst();
      if (owners.containsKey(actor) || directory.isOwner(actor)) {
        judge(owners.computeIfAbsent(actor, _ -> new Owner(actor, now)), now);
      }
    }
  }

  private void judge(Owner owner, Moment now) {
    updateState(owner, now);
    watchIfCutOff(owner, now);
    if (settings.isServing()) {
      reboots.updateBootId(owner, now);
    }
    Set<String> remote = directory.remotelyProbed(owner.actor);
    HostEvidence evidence = collector.collect(owner, remote, now);
    OwnerStatus status = VerdictPolicy.judge(evidence);

    if (owner.outage == null) {
      owner.wasBehindBrokenLink = status.verdictOf(HOST) == Verdict.UNREACHABLE_FROM_HERE;
    }
    setMember(remotelyProbed, owner.actor, !remote.isEmpty() || owner.reboot != null);
    setMember(pending, owner.actor, dependsOnTime(owner, evidence.host().isDown()));
    if (!status.equals(owner.status)) {
      owner.status = status;
      out.accept(new HealthEffect.StatusChanged(owner.actor, status));
    }
    if (settings.isServing()) {
      owner.standingBeforeLoad = null;
      publishHost(owner, evidence.instances(), now);
    }
  }

  private void publishHost(Owner owner, Set<String> instances, Moment now) {
    HostStatus host = owner.toHostStatus(instances, now);
    if (!host.equals(owner.host)) {
      owner.host = host;
      out.accept(new HealthEffect.HostChanged(owner.actor, host));
    }
  }

  /// A node that cannot send may still hear the owner refute a suspicion.
  private void watchIfCutOff(Owner owner, Moment now) {
    if (owner.identity != null
        && isolation.isCutOffFrom(owner.actor)
        && !trigger.isEnabled()
        && !collector.factsOn(owner, now).isDown()) {
      var _ = localProber.watch(owner.identity);
    }
  }

  private boolean dependsOnTime(Owner owner, boolean isDown) {
    Outage outage = owner.outage;
    return outage != null
        && (!outage.kept.isEmpty()
            || (!owner.actor.equals(self) && (!isDown || outage.returnedAt != null)));
  }

  /// Applies the transitions that follow from the owner's log and from the time.
  private void updateState(Owner owner, Moment now) {
    HealthLog log = gossip.logOf(owner.actor);
    Presence presence = log == null ? null : log.presence();
    owner.hasAnnounced |= presence != null;
    updateHasLeft(owner, presence, now);
    endOutageIfSupervising(owner, log, now);
    if (owner.outage == null) {
      if (owner.restart.containsKey("") && (log == null || !log.announcesRestart())) {
        owner.restart.clear(); // the restart was too fast for this node to notice
      }
      dropHostsReplacedBy(owner);
    }
  }

  /// A node of another name at the same gossip address is another host, which would pass the test of the old one.
  private void dropHostsReplacedBy(Owner successor) {
    if (successor.identity == null || !directory.isOwner(successor.actor)) {
      return;
    }
    for (ActorId actor : pending) {
      Owner each = Objects.requireNonNull(owners.get(actor));
      if (each.outage != null
          && each.identity != null
          && each.identity.address().equals(successor.identity.address())
          && each.outage.kept.containsKey(HOST)) {
        each.outage.drop(HOST);
        outdated.add(actor);
      }
    }
  }

  private void updateHasLeft(Owner owner, @Nullable Presence presence, Moment now) {
    if (presence == null) {
      return; // the log of a node that has left is forgotten
    }
    boolean hadLeft = owner.hasLeft;
    owner.hasLeft =
        presence.hasLeft()
            && (owner.identity == null
                || !owner.identity.generation().isAfter(presence.generation()));
    if (owner.hasLeft && !owner.actor.equals(self)) {
      owner.beginOutage(now).downAt = now;
      isolation.removeLost(owner.actor);
    } else if (hadLeft && owner.outage != null && ring.find(owner.actor) != null) {
      owner.outage.returnedAt = now;
    }
  }

  private static void setMember(Set<ActorId> set, ActorId actor, boolean isMember) {
    var _ = isMember ? set.add(actor) : set.remove(actor);
  }

  /// A refuted suspicion ends an outage at once. A new generation may be a restart, which has made
  /// the owner's earlier results obsolete, so its log must first say what it has checked. An owner that
  /// rejoins while it shuts down runs no more checks.
  private void endOutageIfSupervising(Owner owner, @Nullable HealthLog log, Moment now) {
    Outage outage = owner.outage;
    Identity member = owner.identity;
    if (outage == null || outage.returnedAt == null || member == null) {
      awaited.remove(owner.actor);
      return;
    }
    if (!outage.isEnding) {
      Duration wait = owner.hasAnnounced ? ANNOUNCEMENT_WAIT : FIRST_ANNOUNCEMENT_WAIT;
      boolean isSupervising =
          member.generation().equals(outage.generation)
              || (log != null
                  && log.isComplete()
                  && Gossip.isCurrent(log, member)
                  && !log.announcesRestart())
              || now.isAfter(outage.returnedAt.plus(wait));
      setMember(awaited, owner.actor, !isSupervising);
      if (!isSupervising) {
        if (owner.hasAnnounced
            && !trigger.isEnabled()
            && now.isAfter(outage.returnedAt.plus(wait.dividedBy(2)))) {
          var _ =
              localProber.watch(
                  member); // the announcement may be overdue because this node cannot send
        }
        return;
      }
      outage.end(owner.unsettled(log, now), id -> verdictOn(owner, id), member.generation(), now);
      owner.standingBeforeLoad = settings.isServing() ? null : _ -> HostStatus.Standing.BACKED;
      owner.restart.clear();
    }
    Set<String> unsettled = owner.unsettled(log, now);
    outage.kept.keySet().retainAll(unsettled);
    outage.dropped.retainAll(unsettled);
    if (outage.kept.isEmpty() && outage.dropped.isEmpty()) {
      owner.outage = null;
    }
  }

  /// An instance that a starting node has not loaded yet has the verdict of the previous run.
  private Verdict verdictOn(Owner owner, String instance) {
    return owner.storedStanding(instance) == HostStatus.Standing.BACKED
            && !directory.instancesOf(owner.actor).contains(instance)
        ? Verdict.UNSUPERVISED
        : owner.status.verdictOf(instance);
  }

  /// Requires that no owner is outdated.
  void checkInvariants() {
    for (Owner owner : owners.values()) {
      owner
          .status
          .exceptions()
          .forEach((id, verdict) ->
              check(
                  (verdict != Verdict.UNSUPERVISED && verdict != Verdict.LAST_KNOWN)
                      || directory.isPassing(owner.actor, id),
                  "peers never bring in an instance that its owner reported as critical"));
      Outage outage = owner.outage;
      if (outage == null) {
        check(
            owner.status.liveness() == NodeLiveness.ALIVE
                || owner.hasLeft
                || ring.isUnreachable(owner.actor)
                || localProber.isTesting(owner.actor),
            "an owner without an outage is up, unless this node cannot reach it");
        continue;
      }
      check(
          outage.kept.isEmpty() || pending.contains(owner.actor),
          "a kept instance is judged in every round");
      for (String id : outage.dropped) {
        Verdict verdict = owner.status.verdictOf(id);
        check(
            (verdict != Verdict.SUPERVISED && verdict != Verdict.UNSUPERVISED)
                || !directory.isPassing(owner.actor, id)
                || isolation.isCutOffFrom(owner.actor),
            "a dropped instance is in the answers only of a node that is cut off");
      }
    }
  }
}
