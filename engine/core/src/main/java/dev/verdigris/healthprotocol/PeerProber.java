package dev.verdigris.healthprotocol;

import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.HealthEntry.Observation;
import dev.verdigris.healthprotocol.ProbePlan.Outcome;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Probes the instances that are assigned to this node, and reports each change of a finding.
///
/// An open port is tested once per second. Until a test succeeds, each round starts another, because
/// TCP itself would repeat a lost SYN only after a second. Attempts and pings are counted, not timed, so
/// a pause of this node produces no finding. An instance's checks run only while its port is open, so
/// a dead host occupies none of the driver's slots.
///
/// The first row that matches gives the [Finding]. A port is closed after [#ATTEMPTS] failed tests, and
/// [Duty#isOwnerSilent] defines *silent*. While the owner is `IN_DOUBT` but not silent, `FAILING` and
/// `EXPIRED` become `WITHDRAWN`.
///
/// | Port | Condition | Finding |
/// |---|---|---|
/// | not tested yet | | `WITHDRAWN` |
/// | closed | the owner is silent | `LOST` |
/// | closed | the finding was `LOST` | `WITHDRAWN`, and all tests start again |
/// | closed | | `UNREACHABLE` |
/// | open | a check has failed | `FAILING` |
/// | open | a check is inconclusive or cannot be run, and an [open port][Outage#acceptsOpenPort] no longer counts | `EXPIRED` |
/// | open | all checks have a result | `PASSING`; `OPEN` if there is none, or one is inconclusive |
/// | open | the owner is `IN_DOUBT`, and an open port no longer counts | `FAILING` |
/// | open | an open port counts, and the owner is `RESTARTING`, or `ACTIVE` after a confirmation | `OPEN` |
/// | open | | `WITHDRAWN` |
final class PeerProber {
  /// At 30 % loss in each direction, this many attempts all fail once in 200 times.
  static final int ATTEMPTS = 8;

  /// At this many checks in progress, further ones wait.
  static final int CHECKS_RUNNING_MAX = 512;

  /// At this limit, further instances are not probed.
  static final int TARGETS_MAX = 16_384;

  private static final Duration REACHABLE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration UNREACHABLE_INTERVAL = Duration.ofMillis(500);

  /// What this node does for one owner.
  ///
  /// @param probed the instances to probe
  /// @param settled the instances that are no longer probed, but whose findings still hold
  /// @param suspect the owner's identity, if pings must establish whether it is silent
  /// @param supervision what the owner's state means for the evidence
  /// @param acceptsOpenPort whether an open port may stand in for checks that this node cannot run
  record Assignment(
      Set<String> probed,
      Set<String> settled,
      @Nullable Identity suspect,
      Supervision supervision,
      Predicate<String> acceptsOpenPort,
      boolean isOwnerOnLoopback) {}

  /// The state of an owner, as far as it matters to its probers.
  enum Supervision {
    /// The owner runs its checks, or has just returned to do so.
    ACTIVE,
    /// The owner is suspected, or is a member again but has not announced itself.
    IN_DOUBT,
    /// The owner has announced a restart, whose time has not passed.
    RESTARTING,
    /// The owner is down, and its whole host may hang.
    DOWN
  }

  /// The probes of one owner's instances.
  private static final class Duty {
    final ActorId owner;
    final Map<String, Target> targets = new LinkedHashMap<>();

    Assignment assignment;
    int unansweredPings;

    Duty(ActorId owner, Assignment assignment) {
      this.assignment = assignment;
      this.owner = owner;
    }

    /// A member that has been suspected recently takes much longer to be declared down, so the pings
    /// of this node count too.
    boolean isOwnerSilent() {
      return switch (assignment.supervision()) {
        case ACTIVE -> false;
        case IN_DOUBT -> unansweredPings >= ATTEMPTS;
        case RESTARTING, DOWN -> true;
      };
    }
  }

  private static final class Target {
    final Duty duty;
    final String instance;
    Moment dueAt;
    int attempts;
    boolean isActive;
    boolean isQueued;
    ProbePlan plan;
    List<CheckRun> checks = List.of();

    /// Whether the port is open; null until the first result.
    @Nullable Boolean isReachable;

    @Nullable Observation announced;

    Target(Duty duty, String instance, ProbePlan plan, Moment now) {
      this.duty = duty;
      this.instance = instance;
      this.plan = plan;
      dueAt = now;
      reset(now);
    }

    /// Discards all results.
    void reset(Moment now) {
      isReachable = null;
      attempts = 0;
      dueAt = now;
      checks = plan.checks().stream().map(each -> new CheckRun(each, now)).toList();
    }
  }

  private final Gossip gossip;
  private final HealthLimits limits;
  private final BiFunction<ActorId, String, ProbePlan> plans;
  private final Consumer<HealthEffect> out;
  private final LongSupplier unixMillis;
  private final BiConsumer<Observation, Moment> onFinding;
  private final Map<ActorId, Duty> duties = new LinkedHashMap<>();
  private final ArrayDeque<Target> queue = new ArrayDeque<>();
  private int targetCount;
  private final Set<HealthEffect.RunCheck> running =
      Collections.newSetFromMap(new IdentityHashMap<>());

  /// @param plans returns how to test an instance of an owner
  /// @param onFinding receives each finding that has changed
  PeerProber(
      Gossip gossip,
      HealthLimits limits,
      BiFunction<ActorId, String, ProbePlan> plans,
      Consumer<HealthEffect> out,
      LongSupplier unixMillis,
      BiConsumer<Observation, Moment> onFinding) {
    this.gossip = gossip;
    this.limits = limits;
    this.plans = plans;
    this.out = out;
    this.unixMillis = unixMillis;
    this.onFinding = onFinding;
  }

  /// Replaces the assignment for an owner. Findings on other instances are withdrawn.
  void assign(ActorId owner, Assignment assignment, Moment now) {
    Set<String> probed = assignment.probed();
    Duty duty =
        probed.isEmpty()
            ? duties.get(owner)
            : duties.computeIfAbsent(owner, _ -> new Duty(owner, assignment));
    if (duty == null) {
      return;
    }
    if (duty.assignment.supervision() == Supervision.ACTIVE
        && assignment.supervision() != Supervision.ACTIVE) {
      // A pass from before the outage may be a whole interval old.
      duty.targets.values().forEach(target -> target.checks.forEach(check -> check.discard(now)));
    }
    duty.assignment = assignment;
    duty.unansweredPings = assignment.suspect() == null ? 0 : duty.unansweredPings;
    for (String instance : probed) {
      if (!duty.targets.containsKey(instance) && targetCount < TARGETS_MAX) {
        var target = new Target(duty, instance, plans.apply(owner, instance), now);
        duty.targets.put(instance, target);
        targetCount++;
        if (instance.equals(InstanceDirectory.HOST)) {
          announce(target, Finding.WITHDRAWN, now); // keeps other nodes from testing it too
        }
      }
    }
    for (var all = duty.targets.values().iterator(); all.hasNext(); ) {
      Target target = all.next();
      target.isActive = probed.contains(target.instance);
      if (target.isActive && !target.isQueued) {
        target.isQueued = queue.add(target);
      }
      if (target.isActive || assignment.settled().contains(target.instance)) {
        report(target, now);
      } else {
        all.remove();
        targetCount--;
        if (target.announced != null) {
          announce(target, Finding.WITHDRAWN, now);
        }
      }
    }
    if (duty.targets.isEmpty()) {
      duties.remove(owner);
    }
  }

  /// Starts again with the instances of an owner whose definitions have changed. During an outage,
  /// only another endpoint counts, so that the rules stay those under which the owner stopped.
  ///
  /// @param isProbeable selects the instances that still have a plan
  void onCatalogChanged(ActorId owner, Predicate<String> isProbeable, Moment now) {
    Duty duty = duties.get(owner);
    for (Target target : duty == null ? List.<Target>of() : duty.targets.values()) {
      ProbePlan plan =
          isProbeable.test(target.instance) ? plans.apply(owner, target.instance) : target.plan;
      if (target.duty.assignment.supervision() == Supervision.ACTIVE
          ? !plan.equals(target.plan)
          : plan.endpointHash() != target.plan.endpointHash()) {
        target.plan = plan;
        target.reset(now);
      }
    }
  }

  /// Returns this node's latest finding on an instance.
  Finding findingOn(ActorId owner, String instance) {
    Target target = find(owner, instance);
    return target == null || target.announced == null
        ? Finding.WITHDRAWN
        : target.announced.finding();
  }

  private @Nullable Target find(ActorId owner, String instance) {
    Duty duty = duties.get(owner);
    return duty == null ? null : duty.targets.get(instance);
  }

  /// Returns the owners for which this node probes or has findings.
  Set<ActorId> owners() {
    return duties.keySet();
  }

  boolean isBusy() {
    return !queue.isEmpty();
  }

  /// Starts the attempts that are due, and pings the suspected owners.
  void runRound(Moment now) {
    int started = 0;
    for (int left = queue.size(); left > 0 && started < limits.testsPerRoundMax(); left--) {
      Target target = queue.remove();
      target.isQueued = target.isActive && queue.add(target);
      startChecks(target, now);
      if (!target.isActive || target.dueAt.isAfter(now)) {
        continue;
      }
      started++;
      target.attempts = Math.min(target.attempts + 1, ATTEMPTS);
      if (Boolean.FALSE.equals(target.isReachable)) {
        target.dueAt = now.plus(UNREACHABLE_INTERVAL);
      }
      out.accept(
          new HealthEffect.TestPort(
              target.duty.owner, target.instance, target.duty.assignment.isOwnerOnLoopback()));
    }
    int pings = 0;
    for (Duty duty : duties.values()) {
      Identity suspect = duty.assignment.suspect();
      if (suspect != null && pings++ < limits.pingedMax()) {
        duty.unansweredPings++;
        gossip.pingIfReachable(suspect);
      }
    }
  }

  private void startChecks(Target target, Moment now) {
    if (!target.isActive || !Boolean.TRUE.equals(target.isReachable)) {
      return;
    }
    Assignment assignment = target.duty.assignment;
    boolean mayHang =
        target.duty.isOwnerSilent() && assignment.supervision() != Supervision.RESTARTING;
    for (int i = 0; i < target.checks.size() && running.size() < CHECKS_RUNNING_MAX; i++) {
      CheckRun check = target.checks.get(i);
      if (check.isDue(mayHang, now)) {
        var run =
            new HealthEffect.RunCheck(
                target.duty.owner,
                target.instance,
                i,
                check.needsThoroughRun(mayHang, now),
                assignment.isOwnerOnLoopback());
        check.start(run);
        running.add(run);
        out.accept(run);
      }
    }
  }

  boolean hasStarted(HealthEffect.RunCheck run) {
    return running.contains(run);
  }

  void onCheckRun(HealthEffect.RunCheck run, Outcome outcome, Moment now) {
    check(running.remove(run), "only a check that was started has an outcome");
    Target target = find(run.owner(), run.instance());
    if (target != null) {
      boolean isSupervised = target.duty.assignment.supervision() == Supervision.ACTIVE;
      target.checks.forEach(check -> check.finish(run, outcome, isSupervised, now));
      report(target, now);
    }
  }

  /// One pass keeps an instance, so this node's must not rest on a connection from before a hang.
  void onFailingElsewhere(ActorId owner, String instance, Moment now) {
    Target target = find(owner, instance);
    if (target != null) {
      target.checks.forEach(check -> check.requireThoroughRun(now));
    }
  }

  void onPong(ActorId owner, Moment now) {
    Duty duty = duties.get(owner);
    if (duty != null) {
      duty.unansweredPings = 0;
      duty.targets.values().forEach(target -> report(target, now));
    }
  }

  void onPortTested(ActorId owner, String instance, boolean isOpen, Moment now) {
    Target target = find(owner, instance);
    if (target == null || !target.isActive) {
      return;
    }
    if (isOpen) {
      target.attempts = 0;
      target.dueAt = now.plus(REACHABLE_INTERVAL);
    } else if (target.attempts == ATTEMPTS) {
      target.checks.forEach(check -> check.discard(now));
    } else {
      if (target.duty.assignment.supervision() == Supervision.ACTIVE) {
        target.checks.forEach(CheckRun::excuseMisses);
      }
      return;
    }
    target.isReachable = isOpen;
    startChecks(target, now);
    report(target, now);
  }

  private void report(Target target, Moment now) {
    Finding before = target.announced == null ? Finding.WITHDRAWN : target.announced.finding();
    Finding finding = findingOf(target, before);
    if (before == Finding.LOST && finding == Finding.UNREACHABLE) {
      // The owner is back, so the failures from before say nothing about the instance.
      target.reset(now);
      announce(target, Finding.WITHDRAWN, now);
    } else if (before != finding) {
      announce(target, finding, now);
    }
  }

  private static Finding findingOf(Target target, Finding before) {
    Supervision supervision = target.duty.assignment.supervision();
    boolean isSilent = target.duty.isOwnerSilent();
    if (target.isReachable == null) {
      return Finding.WITHDRAWN;
    } else if (!target.isReachable) {
      return isSilent ? Finding.LOST : Finding.UNREACHABLE;
    }
    Finding finding = findingOfOpenPort(target, before);
    // A suspected owner that answers pings still runs the checks itself.
    return finding.confirms() || isSilent || supervision == Supervision.ACTIVE
        ? finding
        : Finding.WITHDRAWN;
  }

  private static Finding findingOfOpenPort(Target target, Finding before) {
    Assignment assignment = target.duty.assignment;
    boolean isPending = false;
    boolean isConclusive = true;
    for (CheckRun check : target.checks) {
      if (check.outcome() == Outcome.FAILED) {
        return Finding.FAILING;
      }
      isPending |= check.outcome() == null;
      isConclusive &= check.outcome() != Outcome.INCONCLUSIVE;
    }
    boolean acceptsOpenPort = assignment.acceptsOpenPort().test(target.instance);
    if (!(target.plan.isComplete() && isConclusive) && !acceptsOpenPort) {
      return Finding.EXPIRED;
    } else if (!isPending) {
      return isConclusive && !target.checks.isEmpty() ? Finding.PASSING : Finding.OPEN;
    } else if (!acceptsOpenPort && assignment.supervision() == Supervision.IN_DOUBT) {
      return Finding.FAILING; // the check's timeout may be much longer than a pause
    }
    // A first result may be slow, which must cost nothing when the owner has stopped on purpose.
    Supervision supervision = assignment.supervision();
    return acceptsOpenPort
            && (supervision == Supervision.RESTARTING
                || (supervision == Supervision.ACTIVE && before.confirms()))
        ? Finding.OPEN
        : Finding.WITHDRAWN;
  }

  private void announce(Target target, Finding finding, Moment now) {
    var observation =
        new Observation(target.duty.owner, target.instance, finding, unixMillis.getAsLong());
    target.announced = observation;
    onFinding.accept(observation, now);
  }

  /// Announces all findings again, so that they do not expire.
  void repeatFindings(Moment now) {
    for (Duty duty : duties.values()) {
      for (Target target : duty.targets.values()) {
        if (target.announced != null) {
          onFinding.accept(target.announced, now);
        }
      }
    }
  }

  void checkInvariants() {
    int targets = 0;
    for (Duty duty : duties.values()) {
      for (Target target : duty.targets.values()) {
        check(!target.isActive || target.isQueued, "an assigned instance is probed");
        targets++;
      }
    }
    check(targetCount == targets, "the count of probed instances is that of the targets");
  }
}
