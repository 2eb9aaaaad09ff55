package dev.verdigris.sim;

import static dev.verdigris.sim.DiscoveryAgent.KEEP_UNSUPERVISED;
import static dev.verdigris.sim.DiscoveryAgent.RESTART_GRACE;
import static dev.verdigris.sim.DiscoveryTimeline.SETTLE;

import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.sim.DiscoveryCluster.Note;
import dev.verdigris.sim.DiscoveryHost.Exit;
import dev.verdigris.sim.DiscoveryInstance.Kind;
import dev.verdigris.sim.DiscoveryInstance.State;
import dev.verdigris.sim.DiscoveryTimeline.HostFacts;
import dev.verdigris.sim.DiscoveryTimeline.InstanceFacts;
import dev.verdigris.sim.DiscoveryTimeline.PairFacts;
import dev.verdigris.sim.DiscoveryTimeline.Streak;
import dev.verdigris.store.SqlNames;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares each host's answers with the truth. At any moment a host must return an instance, must
/// leave it out, or may do either because a time bound has not passed.
///
/// Both obligations last. Once a host must return an instance, it may not leave it out for a
/// moment, unless the evidence for it ends. Once it must leave one out, it may not return it again
/// until the instance recovers.
///
/// The view `verdigris_hosts` is judged by the same rules: a host is like an instance without a check, which
/// is returned while it is routable.
///
/// The obligations of a host outlast its own restart, unless it could not store its verdicts.
final class DiscoveryOracle {
  static final Duration SAMPLE_INTERVAL = Duration.ofMillis(200);

  /// The time for an announcement to reach every node, including the repair of a lost one.
  private static final Duration SPREAD = Duration.ofSeconds(4);

  /// The time for a silent node to be declared down, if that is the first fault, and otherwise.
  private static final Duration DOWN_ALONE = Duration.ofSeconds(6);

  private static final Duration DOWN = Duration.ofSeconds(25);

  /// The time for a host to notice that it cannot reach an owner, if that is the first fault.
  private static final Duration SEVERED_ALONE = Duration.ofSeconds(15);

  /// The time to act on a partition or on the loss of a group, if that is the only fault. A host that
  /// starts during it has the second time.
  private static final Duration WIDE_FAULT = Duration.ofSeconds(10);

  private static final Duration OWN_START = Duration.ofSeconds(5);

  /// The time for a host to act on a failure under any combination of faults.
  private static final Duration WORST_CASE = Duration.ofSeconds(45);

  /// How long an instance that peers cannot check is kept after a crash.
  private static final Duration CRASH_GRACE = Duration.ofSeconds(4);

  /// The time for rows to reach a host after both stores work again.
  private static final Duration ROWS = Duration.ofSeconds(20);

  /// The further time that a host needs to test a row itself, if the probers do not know that row.
  private static final Duration OWN_TEST = Duration.ofSeconds(5);

  /// A host cannot tell a shorter isolation from a false suspicion.
  private static final Duration PARTITION_MIN = Duration.ofMillis(600);

  private static final int HISTORY_LINES = 60;

  /// What one host has to answer about one instance.
  private static final class Obligation {
    boolean mustReturn;
    boolean hasRows;
    boolean wasReturned;

    /// When the host last heard the owner confirm the instance; null if it has not been good ever since.
    @Nullable Long confirmedNanos;

    /// Whether the instance was last known when the network healed, and nothing has happened to it since.
    boolean isHealing;

    /// The immutable result of the last lookup, from which [#wasReturned] was derived.
    List<Instance> answer = List.of();

    /// Why the instance must stay out while it fails, or while it is withdrawn.
    @Nullable String whileFailing;

    @Nullable String whileWithdrawn;

    /// Whether the host has heard that the owner is in maintenance. That is announced, so it says nothing
    /// about whether a row's own withdrawal has arrived.
    boolean knowsOwnerMaintenance;

    /// Whether the host has stored that a subject is lost, and its owner has not run since.
    boolean isLost;

    /// Since when a row that has ended with its owner has been left out; null if it has not.
    @Nullable Long endedNanos;

    /// The [DiscoveryHost#identityChanges] of the owner that the host has heard of.
    int identityChanges;

    /// The former names of the owner that the view has had.
    final Set<String> names = new TreeSet<>();

    /// The [DiscoveryHost#replacements] of the host to which this belongs.
    int replacements;
  }

  /// The numbers of answers so far that had to include an instance, had to leave it out, or were free.
  long required;

  long forbidden;
  long free;

  private final DiscoveryCluster cluster;
  private final DiscoveryTimeline timeline;
  private final Map<DiscoveryInstance, Obligation[]> obligations = new IdentityHashMap<>();

  /// @param cluster has settled, and returns all its instances
  DiscoveryOracle(DiscoveryCluster cluster) {
    this.cluster = cluster;
    timeline = new DiscoveryTimeline(cluster);
  }

  /// Advances the simulation, and checks the answers meanwhile.
  void observe(Duration duration) {
    for (long end = cluster.now() + duration.toNanos(); cluster.now() < end; ) {
      check();
      cluster.world.run(SAMPLE_INTERVAL);
    }
  }

  private void check() {
    if (!cluster.bugs.isEmpty()) {
      throw new AssertionError(
          cluster.bugs.getFirst().getMessage() + history(null, null), cluster.bugs.getFirst());
    }
    timeline.update();
    for (DiscoveryHost asker : cluster.hosts) {
      DiscoveryAgent agent = timeline.of(asker).serving.holds() ? asker.agent : null;
      var answers = new HashMap<String, List<Instance>>();
      for (DiscoveryInstance instance : cluster.instances) {
        Obligation obligation = obligationOf(asker, instance);
        if (!instance.isVisibleAt(asker)) {
          obligation.hasRows = true; // no other host has to wait for it
          continue;
        }
        updateMustReturn(asker, instance, obligation);
        updateHealing(asker, instance, obligation);
        String reason = whyLeftOut(asker, instance, obligation);
        if (agent != null) {
          List<Instance> answer = answers.computeIfAbsent(instance.service, agent::lookUp);
          boolean isReturned =
              answer.equals(obligation.answer) ? obligation.wasReturned : instance.isIn(answer);
          obligation.answer = answer;
          compare(asker, instance, obligation, reason, isReturned);
          boolean isLastKnown =
              isReturned && answer.getFirst().scope() == Instance.Scope.LAST_KNOWN;
          boolean hasBetter =
              !answer.isEmpty() && answer.getFirst().scope() != Instance.Scope.LAST_KNOWN;
          compareHealing(asker, instance, obligation, isLastKnown, isReturned || hasBetter);
        }
      }
      checkView(asker);
    }
  }

  private Obligation obligationOf(DiscoveryHost asker, DiscoveryInstance instance) {
    Obligation[] all =
        obligations.computeIfAbsent(
            instance,
            _ ->
                Stream.generate(Obligation::new)
                    .limit(cluster.hosts.size())
                    .toArray(Obligation[]::new));
    if (all[asker.index].replacements != asker.replacements) {
      all[asker.index] = new Obligation();
      all[asker.index].replacements = asker.replacements;
    }
    return all[asker.index];
  }

  /// A new name or actor travels in rows. Until they have arrived, a host may have either verdict.
  private boolean knowsIdentity(DiscoveryHost asker, DiscoveryHost owner, Obligation obligation) {
    if (obligation.identityChanges != owner.identityChanges
        && timeline.of(owner).sameIdentity.lasts(ROWS)
        && timeline.of(asker, owner).met.lasts(SPREAD)
        && timeline.of(asker, owner).heard.holds()
        && timeline.of(asker).storeWorking.lasts(ROWS)
        && timeline.of(owner).storeWorking.lasts(ROWS)) {
      obligation.identityChanges = owner.identityChanges;
    }
    return obligation.identityChanges == owner.identityChanges;
  }

  /// Clients read the view before the catalog is ready. It then shows the stored rows, which must still have
  /// the healthy hosts.
  private void checkView(DiscoveryHost asker) {
    HostFacts facts = timeline.of(asker);
    DiscoveryAgent agent = cluster.runningAgent(asker);
    boolean isCurrent = agent != null && agent.view().isReady();
    boolean isJudged = isCurrent || (agent != null && facts.storeWorking.lasts(KEEP_UNSUPERVISED));
    Set<String> routable = agent != null && isJudged ? routableAt(asker, agent) : Set.of();
    for (DiscoveryInstance subject : timeline.hostSubjects) {
      Obligation obligation = obligationOf(asker, subject);
      updateMustReturn(asker, subject, obligation);
      String reason = whyLeftOut(asker, subject, obligation);
      if (isJudged && (isCurrent || reason == null)) {
        compare(asker, subject, obligation, reason, routable.contains(subject.host.nameAt(asker)));
      }
      updateHealing(asker, subject, obligation);
      Host row = agent != null && isCurrent ? agent.view().find(subject.host.nameAt(asker)) : null;
      if (agent != null && isCurrent && remembersVerdicts(asker)) {
        checkFormerNames(asker, subject, obligation, agent.view().all().keySet());
      }
      if (row != null) {
        compareHealing(
            asker, subject, obligation, row.isLastKnown(), row.isLastKnown() || row.isRoutable());
      }
    }
  }

  /// A zone would take a name that has left the view for that of an outside host.
  private void checkFormerNames(
      DiscoveryHost asker, DiscoveryInstance subject, Obligation obligation, Set<String> names) {
    if (!names.containsAll(obligation.names)) {
      throw violation(asker, subject, "has forgotten one of the names " + obligation.names);
    }
    subject.host.formerNames.stream().filter(names::contains).forEach(obligation.names::add);
  }

  /// The table waits for the database, whereas the list in memory must not.
  private Set<String> routableAt(DiscoveryHost asker, DiscoveryAgent agent) {
    Stream<String> names =
        timeline.of(asker).storeWorking.lasts(SPREAD)
            ? asker
                .machine
                .store
                .query("SELECT name FROM " + SqlNames.HOSTS + " WHERE routable")
                .stream()
                .map(List::getFirst)
            : agent.view().all().values().stream().filter(Host::isRoutable).map(Host::name);
    return names.collect(Collectors.toSet());
  }

  private void compare(
      DiscoveryHost asker,
      DiscoveryInstance instance,
      Obligation obligation,
      @Nullable String reason,
      boolean isReturned) {
    if (isReturned != obligation.wasReturned) {
      obligation.wasReturned = isReturned;
      cluster.history.add(
          new Note(
              cluster.now(),
              instance,
              asker,
              asker + (isReturned ? " returns it" : " leaves it out")));
      cluster.trace.add(cluster.now(), asker.index, instance.endpoint().hashCode());
    }
    if (reason != null) {
      forbidden++;
      if (isReturned) {
        throw violation(asker, instance, "returns " + instance + ", although " + reason);
      }
    } else if (obligation.mustReturn) {
      required++;
      if (!isReturned) {
        throw violation(asker, instance, "leaves out " + instance + ", which it can use");
      }
    } else {
      free++;
    }
  }

  /// Returns the time from a change of an application until every node has its check's result.
  private static Duration checkBound(DiscoveryInstance instance) {
    return instance.period.plus(DiscoveryInstance.CHECK_TIMEOUT).plus(SPREAD);
  }

  private boolean isFirstFault() {
    return cluster.membershipFaults <= 1;
  }

  // When a host must return an instance.

  private void updateMustReturn(
      DiscoveryHost asker, DiscoveryInstance instance, Obligation obligation) {
    Streak good = timeline.of(instance).good;
    Streak heard = timeline.of(asker, instance.host).heard;
    obligation.hasRows &=
        instance.isRegistered && (instance.kind != Kind.ROW || !instance.isInMaintenance);
    obligation.hasRows &= knowsIdentity(asker, instance.host, obligation);
    if (!good.holds()
        || !knowsIdentity(asker, instance.host, obligation)
        || !cluster.canConnect(asker, instance)
        || !hasEvidence(asker, instance)) {
      obligation.mustReturn = false;
    } else if (!obligation.mustReturn
        && good.lasts(checkBound(instance))
        && heard.holds()
        && !mayAwaitPortTest(instance)) {
      obligation.mustReturn =
          obligation.hasRows
              || (timeline.of(asker).storeWorking.lasts(ROWS)
                  && timeline.of(instance.host).storeWorking.lasts(ROWS));
      obligation.hasRows = obligation.mustReturn;
    }
  }

  /// After a reboot, a row returns only when a test has found its port open.
  private boolean mayAwaitPortTest(DiscoveryInstance instance) {
    return instance.kind == Kind.ROW
        && instance.host.boots > 0
        && !timeline.of(instance).listening.lasts(SPREAD);
  }

  /// Returns whether a host that has learned of a healthy instance still has evidence for it.
  private boolean hasEvidence(DiscoveryHost asker, DiscoveryInstance instance) {
    DiscoveryHost host = instance.host;
    HostFacts owner = timeline.of(host);
    boolean isOpenToPeers =
        timeline.of(instance).open.lasts(SETTLE)
            && (!mayLackProbers(instance)
                || timeline.of(timeline.hostSubjects.get(host.index)).open.lasts(SETTLE));
    if (instance.kind == Kind.HTTP_REMOTE && !isOpenToPeers) {
      return false;
    }
    // A starting owner compares the stored time of the last report with its clock.
    if (instance.kind == Kind.TTL && host.hasClockJumped && !owner.running.lasts(SETTLE)) {
      return false;
    }
    if (timeline.of(asker, host).linked.lasts(SETTLE)
        && owner.serving.lasts(SETTLE)
        && timeline.orderly.lasts(SETTLE)) {
      return true;
    }
    boolean hasLeft = host.exit == Exit.LEFT && !owner.serving.lasts(SETTLE);
    // Until its first checks have ended, the owner has only the evidence of its peers.
    boolean hasSeenOutageBegin =
        asker == host
            ? host.exit == Exit.STOPPED && owner.isSingleOutage && hasServingPeer(host)
            : timeline.of(asker).serving.lasts(SETTLE)
                || (instance.kind.outlivesOwner() && remembersVerdicts(asker));
    if (!isOpenToPeers || hasLeft || !hasSeenOutageBegin || !doAllHaveRows(instance)) {
      return false;
    }
    if (instance.kind.outlivesOwner()) {
      Duration kept = KEEP_UNSUPERVISED.minus(DOWN);
      boolean hasExpired =
          timeline.of(asker, host).unheard.lasts(kept)
              || (asker != host
                  && (timeline.of(asker).disconnected.lasts(kept)
                      || owner.disconnected.lasts(kept)));
      return (isFirstFault() || timeline.orderly.lasts(SETTLE))
          && !hasExpired
          && (owner.serving.lasts(SETTLE) || owner.outage.compareTo(kept) < 0);
    }
    // The first check after the start must end within the grace period too.
    Duration grace = (host.exit == Exit.STOPPED ? RESTART_GRACE : CRASH_GRACE).minusSeconds(1);
    return timeline.clean.lasts(SETTLE)
        && owner.isSingleOutage
        && owner.outage.compareTo(grace) < 0;
  }

  private boolean hasServingPeer(DiscoveryHost host) {
    return cluster.hosts.stream()
        .anyMatch(
            each -> each != host && each.hasDiscovery && timeline.of(each).serving.lasts(SETTLE));
  }

  /// A stored time is as wrong as the clock.
  private boolean remembersVerdicts(DiscoveryHost asker) {
    return timeline.of(asker).storeWorking.lasts(KEEP_UNSUPERVISED) && !asker.hasClockJumped;
  }

  /// Returns whether the probers of an instance may not know it, so that it first follows its host.
  private boolean mayLackProbers(DiscoveryInstance instance) {
    return instance.kind == Kind.ROW && !cluster.hosts.stream().allMatch(instance::isVisibleAt);
  }

  private boolean doAllHaveRows(DiscoveryInstance instance) {
    for (Obligation each : Objects.requireNonNull(obligations.get(instance))) {
      if (!each.hasRows) {
        return false;
      }
    }
    return true;
  }

  // While a partition heals. The rules above demand nothing until the nodes have settled.

  private void updateHealing(
      DiscoveryHost asker, DiscoveryInstance instance, Obligation obligation) {
    if (!timeline.of(instance).good.holds()) {
      obligation.confirmedNanos = null;
    } else if (obligation.mustReturn && timeline.of(asker, instance.host).heard.holds()) {
      obligation.confirmedNanos = cluster.now();
      obligation.isHealing = false;
    }
    obligation.isHealing &=
        obligation.confirmedNanos != null
            && cluster.now() - obligation.confirmedNanos < KEEP_UNSUPERVISED.minus(DOWN).toNanos()
            && timeline.clean.holds()
            && timeline.of(instance).open.holds()
            && timeline.of(asker).serving.lasts(SETTLE)
            && timeline.of(instance.host).serving.lasts(SETTLE);
  }

  /// @param isServed whether clients get the instance, or one with better evidence
  private void compareHealing(
      DiscoveryHost asker,
      DiscoveryInstance instance,
      Obligation obligation,
      boolean isLastKnown,
      boolean isServed) {
    if (obligation.isHealing && !isServed) {
      throw violation(
          asker, instance, "drops the last known " + instance + " while the partition heals");
    }
    obligation.isHealing |= isLastKnown && timeline.of(asker).isolated.lasts(PARTITION_MIN);
  }

  // When a host must leave an instance out.

  private @Nullable String whyLeftOut(
      DiscoveryHost asker, DiscoveryInstance instance, Obligation obligation) {
    String reason = whyLeftOutNow(asker, instance, obligation);
    String lasting = whyStillLeftOut(asker, instance, obligation);
    boolean isJudged = knowsIdentity(asker, instance.host, obligation);
    return isJudged && reason != null ? reason : lasting;
  }

  /// These reasons outlast the fault that they began with, and a restart of the host that asks.
  private @Nullable String whyStillLeftOut(
      DiscoveryHost asker, DiscoveryInstance instance, Obligation obligation) {
    HostFacts owner = timeline.of(instance.host);
    Duration lost = isFirstFault() ? DOWN_ALONE : DOWN;
    boolean isLostNow =
        lasts(asker, owner.off, lost)
            && timeline.orderly.lasts(lost)
            && timeline.of(asker).storeWorking.lasts(SPREAD);
    obligation.isLost = owner.silent.holds() && (obligation.isLost || isLostNow);
    if (!instance.hasEndedWithItsHost || !timeline.clean.holds() || !remembersVerdicts(asker)) {
      obligation.endedNanos = null;
    } else if (instance.kind == Kind.ROW
        && (isLostNow || (asker == instance.host && owner.off.holds()))) {
      obligation.endedNanos = cluster.now();
    }
    if (mayUseLastKnown(asker, instance)) {
      return null;
    } else if (obligation.isLost) {
      return "its host was lost, and its agent has not returned";
    }
    return obligation.endedNanos != null
            && cluster.now() - obligation.endedNanos < KEEP_UNSUPERVISED.toNanos()
        ? "it has not run since its host rebooted"
        : null;
  }

  private @Nullable String whyLeftOutNow(
      DiscoveryHost asker, DiscoveryInstance instance, Obligation obligation) {
    InstanceFacts facts = timeline.of(instance);
    PairFacts pair = timeline.of(asker, instance.host);
    Streak maintenance = timeline.of(timeline.hostSubjects.get(instance.host.index)).withdrawn;
    obligation.knowsOwnerMaintenance |= maintenance.lasts(SPREAD) && pair.heard.lasts(SPREAD);
    obligation.knowsOwnerMaintenance &= maintenance.holds() && asker.agent != null;
    Streak withdrawn = instance.kind == Kind.ROW ? facts.unlisted : facts.withdrawn;
    if (!withdrawn.holds() || asker.agent == null || !asker.hasDiscovery) {
      obligation.whileWithdrawn = null;
    } else if (withdrawn.lasts(SPREAD) && isWithdrawalHeard(asker, instance)) {
      obligation.whileWithdrawn = "it was deregistered, moved or put into maintenance";
    }
    if (!facts.failing.holds() || asker.agent == null) {
      obligation.whileFailing = null;
    } else if (facts.failing.lasts(checkBound(instance))
        && pair.heard.lasts(checkBound(instance))) {
      obligation.whileFailing = "it fails its owner's check";
    }
    if (obligation.whileWithdrawn != null || obligation.whileFailing != null) {
      return obligation.whileWithdrawn != null
          ? obligation.whileWithdrawn
          : obligation.whileFailing;
    }
    if (instance.kind == Kind.ROW && obligation.knowsOwnerMaintenance) {
      return "its owner is in maintenance";
    }
    if (lasts(asker, pair.unheard, KEEP_UNSUPERVISED.plus(WORST_CASE))) {
      return "its owner has been silent for longer than any instance is kept";
    }
    if (facts.good.holds() && pair.heard.holds() && !facts.closed.holds()
        || mayUseLastKnown(asker, instance)) {
      return null;
    }
    String reason = pair.unheard.holds() ? whyLeftOutWithoutOwner(asker, instance) : null;
    return reason != null ? reason : whyLeftOutUnderAnyFault(asker, instance);
  }

  private boolean isWithdrawalHeard(DiscoveryHost asker, DiscoveryInstance instance) {
    if (instance.kind == Kind.ROW) { // only the row says so
      return timeline.of(asker, instance.host).heard.lasts(SPREAD)
          && timeline.of(asker).storeWorking.lasts(ROWS)
          && timeline.of(instance.host).storeWorking.lasts(ROWS);
    }
    DiscoveryHost via = instance.isRegistered ? null : instance.deregisteredAt;
    if (via == null) {
      return timeline.of(asker, instance.host).heard.lasts(SPREAD);
    }
    // An owner obeys a request only once it has stored that. Until then, only the request's row
    // acts.
    return timeline.of(asker, via).heard.lasts(SPREAD)
        && timeline.clean.lasts(SETTLE)
        && (timeline.of(instance.host).fileWorking.lasts(ROWS)
            || (timeline.of(asker).storeWorking.lasts(ROWS)
                && timeline.of(via).storeWorking.lasts(ROWS)));
  }

  private @Nullable String whyLeftOutWithoutOwner(DiscoveryHost asker, DiscoveryInstance instance) {
    DiscoveryHost host = instance.host;
    InstanceFacts facts = timeline.of(instance);
    Streak unheard = timeline.of(asker, host).unheard;
    Duration down =
        !isFirstFault() ? DOWN : timeline.of(host).silent.holds() ? DOWN_ALONE : SEVERED_ALONE;
    if (host.exit == Exit.LEFT
        && isFirstFault()
        && lasts(asker, timeline.of(host).silent, SPREAD)) {
      return "its owner has left";
    }
    if (mayLackProbers(instance) && host.state != DiscoveryHost.State.OFF) {
      down = down.plus(OWN_TEST);
    }
    if (!lasts(asker, unheard, down) || !timeline.orderly.lasts(down)) {
      return null;
    }
    if (facts.closed.lasts(SPREAD)) {
      return "its owner is silent and its port is closed";
    }
    if (instance.kind == Kind.HOST && lasts(asker, timeline.of(asker, host).unlinked, down)) {
      return "it is cut off";
    }
    boolean isGraceOver =
        lasts(
            asker,
            unheard,
            down.plus(host.exit == Exit.STOPPED ? RESTART_GRACE : Duration.ZERO).plusSeconds(1));
    if (!instance.kind.outlivesOwner()) {
      return isGraceOver ? "its owner is silent and peers cannot check it" : null;
    }
    // A hang that begins during the outage waits for the next complete connection.
    Duration connection =
        timeline.of(host).silent.covers(unheard) ? Duration.ZERO : Duration.ofMinutes(1);
    if ((instance.kind == Kind.TCP || instance.kind == Kind.ROW)
        && host.state == DiscoveryHost.State.HUNG
        && timeline.of(host).silent.lasts(down.plus(SPREAD).plus(connection))) {
      return "its host hangs";
    }
    // Peers run the check at once, so its interval matters only for a later failure.
    boolean hasFailedPeers =
        facts.failing.covers(unheard) || facts.failing.lasts(checkBound(instance));
    return hasFailedPeers && (isGraceOver || instance.state != State.REPLACED)
        ? "its owner is silent and it fails its check"
        : null;
  }

  private @Nullable String whyLeftOutUnderAnyFault(
      DiscoveryHost asker, DiscoveryInstance instance) {
    InstanceFacts facts = timeline.of(instance);
    PairFacts pair = timeline.of(asker, instance.host);
    if (lasts(asker, pair.severed, isFirstFault() ? SEVERED_ALONE : WORST_CASE)) {
      return "it cannot reach that host";
    }
    if (cluster.membershipFaults == cluster.faultsAfterWideFault
        && timeline.of(asker).running.lasts(OWN_START)
        && (timeline.of(instance.host).off.lasts(WIDE_FAULT)
            || (pair.unheard.lasts(WIDE_FAULT) && pair.unlinked.holds()))) {
      return "that host is lost with its whole group";
    }
    if (instance.kind == Kind.HTTP_REMOTE
        && facts.closed.lasts(checkBound(instance))
        && timeline.clean.lasts(SETTLE)
        && cluster.hosts.stream()
            .allMatch(each -> timeline.of(asker, each).heard.lasts(checkBound(instance)))
        && doAllHaveRows(instance)) {
      return "it asks for remote probes and no peer can connect to it";
    }
    // An agent that resumes after a pause stands by its last results until it has new ones.
    Streak running = timeline.of(instance.host).running;
    boolean hasJustResumed = running.holds() && !running.lasts(checkBound(instance));
    return !hasJustResumed && lasts(asker, facts.failing, checkBound(instance).plus(WORST_CASE))
        ? "it has failed its check for long"
        : null;
  }

  /// Returns whether a host may consider itself isolated, and the service may have no other instance.
  private boolean mayUseLastKnown(DiscoveryHost asker, DiscoveryInstance instance) {
    if (instance.kind == Kind.HOST // a last known host is not routable
        || (instance.service.equals(DiscoveryFaults.COMMON)
            && timeline.of(asker).inService.lasts(SPREAD))) {
      return false;
    }
    long lost =
        cluster.hosts.stream().filter(each -> !timeline.of(each).serving.lasts(SETTLE)).count();
    return !timeline.clean.lasts(SETTLE)
        || 2 * lost >= cluster.hosts.size()
        || !timeline.of(asker).serving.lasts(SETTLE);
  }

  /// A host cannot notice anything while it does not run, so only the time since then counts.
  private boolean lasts(DiscoveryHost asker, Streak fact, Duration duration) {
    return fact.lasts(duration) && timeline.of(asker).serving.lasts(duration);
  }

  // Reports.

  private AssertionError violation(
      DiscoveryHost asker, DiscoveryInstance instance, String problem) {
    DiscoveryAgent agent = Objects.requireNonNull(asker.agent);
    Instance listed = agent.catalog.instance(instance.host.name, instance.id);
    String view =
        listed == null
            ? instance.kind == Kind.HOST
                ? String.valueOf(agent.view().find(instance.host.nameAt(asker)))
                : "nothing"
            : listed.address()
                + ":"
                + listed.service().port()
                + " "
                + listed.host().liveness()
                + " "
                + listed.allChecks().stream()
                    .map(each -> each.id() + "=" + each.status() + " (" + each.output() + ")")
                    .toList();
    return new AssertionError(
        asker + " " + problem + "\n  its catalog has " + view + history(asker, instance));
  }

  /// Lists the recent faults, what happened to an instance's ID, and what a host made of them.
  String history(@Nullable DiscoveryHost asker, @Nullable DiscoveryInstance instance) {
    List<String> lines =
        cluster.history.stream()
            .filter(note -> note.observer() == null || note.observer() == asker)
            .filter(note ->
                note.observer() == null || note.subject() == null || note.subject() == instance)
            .filter(note ->
                instance == null
                    || note.subject() == null
                    || (note.subject().host == instance.host
                        && note.subject().id.equals(instance.id)))
            .map(note ->
                String.format(Locale.ROOT, "%n  %8.3f s  %s", note.nanos() / 1e9, note.text()))
            .toList();
    return String.join("", lines.subList(Math.max(0, lines.size() - HISTORY_LINES), lines.size()));
  }
}
