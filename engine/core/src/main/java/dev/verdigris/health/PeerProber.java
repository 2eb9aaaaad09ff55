package dev.verdigris.health;

import dev.verdigris.health.HealthEntry.Finding;
import dev.verdigris.health.HealthEntry.Observation;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Probes the instances that are assigned to this node, and announces each change of a finding.
///
/// A reachable instance gets one connection per second. Until one succeeds, each round starts
/// another, because TCP itself would repeat a lost SYN only after a second. Attempts and pings are
/// counted, not timed, so a pause of this node produces no finding.
final class PeerProber {
  /// At 30 % loss in each direction, this many attempts all fail once in 200 times.
  static final int ATTEMPTS = 8;

  /// At this limit, the remaining instances wait for the next round, and likewise the pings.
  static final int PROBES_PER_ROUND_MAX = 128;

  /// At this limit, further instances are not probed.
  static final int TARGETS_MAX = 16_384;

  private static final Duration REACHABLE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration UNREACHABLE_INTERVAL = Duration.ofMillis(500);

  /// What this node does for one owner.
  ///
  /// @param probed the instances to probe
  /// @param settled the instances that are no longer probed, but whose findings still hold
  /// @param suspect the owner's identity, if pings must establish whether it is silent
  record Assignment(
      Set<String> probed,
      Set<String> settled,
      @Nullable Identity suspect,
      boolean isOwnerDown,
      boolean isOwnerOnLoopback) {}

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
  }

  private static final class Target {
    final Duty duty;
    final String instance;
    Moment dueAt;
    int attempts;
    boolean isActive;
    boolean isQueued;

    /// Null until the first result.
    @Nullable Boolean isReachable;

    @Nullable Observation announced;

    Target(Duty duty, String instance, Moment now) {
      this.duty = duty;
      this.instance = instance;
      dueAt = now;
    }
  }

  private final Gossip gossip;
  private final Consumer<HealthEffect> out;
  private final LongSupplier unixMillis;
  private final Consumer<ActorId> onFinding;
  private final Map<ActorId, Duty> duties = new LinkedHashMap<>();
  private final ArrayDeque<Target> queue = new ArrayDeque<>();
  private int targetCount;

  /// @param onFinding receives the owner of each instance whose finding has changed
  PeerProber(
      Gossip gossip,
      Consumer<HealthEffect> out,
      LongSupplier unixMillis,
      Consumer<ActorId> onFinding) {
    this.gossip = gossip;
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
    duty.assignment = assignment;
    duty.unansweredPings = assignment.suspect() == null ? 0 : duty.unansweredPings;
    for (String instance : probed) {
      if (!duty.targets.containsKey(instance) && targetCount < TARGETS_MAX) {
        duty.targets.put(instance, new Target(duty, instance, now));
        targetCount++;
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
    for (int left = queue.size(); left > 0 && started < PROBES_PER_ROUND_MAX; left--) {
      Target target = queue.remove();
      target.isQueued = target.isActive && queue.add(target);
      if (!target.isActive || target.dueAt.isAfter(now)) {
        continue;
      }
      started++;
      target.attempts = Math.min(target.attempts + 1, ATTEMPTS);
      if (Boolean.FALSE.equals(target.isReachable)) {
        target.dueAt = now.plus(UNREACHABLE_INTERVAL);
      }
      out.accept(
          new HealthEffect.Probe(
              target.duty.owner, target.instance, target.duty.assignment.isOwnerOnLoopback()));
    }
    int pings = 0;
    for (Duty duty : duties.values()) {
      Identity suspect = duty.assignment.suspect();
      if (suspect != null && pings++ < PROBES_PER_ROUND_MAX) {
        duty.unansweredPings++;
        gossip.send(suspect, new HealthPacket.Ping());
      }
    }
  }

  void onPong(ActorId owner, Moment now) {
    Duty duty = duties.get(owner);
    if (duty != null) {
      duty.unansweredPings = 0;
      duty.targets.values().forEach(target -> report(target, now));
    }
  }

  void onResult(ActorId owner, String instance, boolean isConnected, Moment now) {
    Duty duty = duties.get(owner);
    Target target = duty == null ? null : duty.targets.get(instance);
    if (target == null || !target.isActive) {
      return;
    }
    if (isConnected) {
      target.attempts = 0;
      target.dueAt = now.plus(REACHABLE_INTERVAL);
    }
    if (isConnected || target.attempts == ATTEMPTS) {
      target.isReachable = isConnected;
      report(target, now);
    }
  }

  private void report(Target target, Moment now) {
    if (target.isReachable == null) {
      return;
    }
    boolean isSilent =
        target.duty.assignment.isOwnerDown() || target.duty.unansweredPings >= ATTEMPTS;
    Finding finding =
        target.isReachable ? Finding.REACHABLE : isSilent ? Finding.LOST : Finding.UNREACHABLE;
    Finding before = target.announced == null ? null : target.announced.finding();
    if (before == Finding.LOST && finding == Finding.UNREACHABLE) {
      // The owner is back, so the failures from before say nothing about the instance.
      target.isReachable = null;
      target.attempts = 0;
      target.dueAt = now;
      announce(target, Finding.WITHDRAWN, now);
    } else if (before != finding) {
      announce(target, finding, now);
    }
  }

  private void announce(Target target, Finding finding, Moment now) {
    var observation =
        new Observation(target.duty.owner, target.instance, finding, unixMillis.getAsLong());
    target.announced = observation;
    gossip.append(observation, now);
    onFinding.accept(target.duty.owner);
  }

  /// Announces all findings again, so that they do not expire.
  void repeatFindings(Moment now) {
    for (Duty duty : duties.values()) {
      for (Target target : duty.targets.values()) {
        if (target.announced != null) {
          gossip.append(target.announced, now);
        }
      }
    }
  }
}
