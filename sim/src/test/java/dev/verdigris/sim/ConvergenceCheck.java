package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.stats.QueueLengths;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.sync.SyncStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Waits for a cluster to converge and checks the result.
///
/// Liveness is checked first: after the faults end, every change must reach every node within a
/// time limit, and membership must be accurate. Safety is checked next: all nodes must have the
/// same rows as the model.
final class ConvergenceCheck {
  private static final Duration POLL = Duration.ofMillis(500);

  /// How long a converged cluster keeps running, to confirm that it is stable.
  private static final Duration TRAILING_RUN_TIME = Duration.ofSeconds(3);

  /// How long the aftereffects of a fault may still disturb convergence. For example, a lost ping
  /// causes a suspicion shortly afterward.
  private static final Duration FAULT_AFTEREFFECTS_MAX = Duration.ofSeconds(15);

  /// The number of nodes whose rows are compared with the model. The other nodes are compared by
  /// digest.
  private static final int NODES_READ = 3;

  /// The number of timers that a node may run in addition to one per peer.
  private static final int TIMERS_OF_NODE_MAX = 16;

  private static final Duration SESSION_AGE_MAX = Duration.ofMinutes(2);

  private final FullChecks checks;
  private final World world;
  private final Duration max;

  /// Creates a check that requires convergence within `max` of virtual time.
  ConvergenceCheck(FullChecks checks, Duration max) {
    this.checks = checks;
    world = checks.world;
    this.max = max;
  }

  /// Runs until the cluster has converged, then checks it.
  void await() {
    long startNanos = world.schedule.elapsedNanos();
    @Nullable String after;
    do {
      runUntilConverged(startNanos + max.toNanos());
      world.run(TRAILING_RUN_TIME);
      finishPeriodicWrites();
      after = divergence();
    } while (after != null
        && world.schedule.elapsedNanos() - startNanos < FAULT_AFTEREFFECTS_MAX.toNanos());
    @Nullable String divergence = after;
    LazyAssert.check(
        divergence == null, () -> "the cluster diverged after converging: " + divergence);
    check();
  }

  /// Lets a periodic job end that has just begun.
  private void finishPeriodicWrites() {
    long endNanos = world.schedule.elapsedNanos() + POLL.toNanos();
    while (world.schedule.elapsedNanos() < endNanos
        && world.hosts.stream()
            .anyMatch(host -> host.process() != null && host.process().isWriting())) {
      world.run(Duration.ofMillis(1));
    }
  }

  /// Runs until all nodes have the same versions, without checking their rows.
  void awaitVersions() {
    runUntilConverged(world.schedule.elapsedNanos() + max.toNanos());
  }

  private void runUntilConverged(long endNanos) {
    @Nullable String divergence = divergence();
    while (divergence != null) {
      String reason = divergence;
      LazyAssert.check(
          world.schedule.elapsedNanos() < endNanos,
          () -> "no convergence within " + max.toSeconds() + " s: " + reason);
      world.run(POLL);
      divergence = divergence();
    }
  }

  /// Describes why the cluster has not converged, or returns null if it has.
  private @Nullable String divergence() {
    List<SimHost> up = world.hosts.stream().filter(SimHost::isUp).toList();
    for (SimHost host : up) {
      if (host.process() != null && host.process().isWriting()) {
        return host + " is writing";
      }
      @Nullable String missing =
          checks.ledger.hasForks()
              ? DiskCopies.unrecovered(host, up.getFirst())
              : missing(host, up);
      if (missing != null) {
        return missing;
      }
      if (up.size() == world.hosts.size()
          && host.process() != null
          && !host.process().isCaughtUp()) {
        return host + " has not caught up";
      }
      if (up.stream().anyMatch(other -> other != host && other.actor.equals(host.actor))) {
        return host + " shares its actor with another node";
      }
      @Nullable String wrong = wrongMemberState(host);
      if (wrong != null) {
        return wrong;
      }
    }
    return null;
  }

  private @Nullable String missing(SimHost host, List<SimHost> up) {
    SortedMap<ActorId, ActorVersions> versionVector = host.versionVector();
    for (SimHost writer : world.hosts) {
      ActorVersions actual = versionVector.getOrDefault(writer.actor, ActorVersions.EMPTY);
      // Changes that only a stopped host has are unavailable, so the running hosts need only agree
      // with each other.
      ActorVersions expected =
          writer.isUp()
              ? checks.ledger.expected(writer.actor)
              : up.getFirst().versionVector().getOrDefault(writer.actor, ActorVersions.EMPTY);
      if (!actual.equals(expected) || !actual.isComplete()) {
        return host
            + " is missing changes of "
            + writer
            + ": has "
            + actual
            + ", expected "
            + expected;
      }
    }
    return null;
  }

  private @Nullable String wrongMemberState(SimHost host) {
    SimProcess process = host.process();
    if (process == null) {
      return null;
    }
    Map<ActorId, Liveness> memberStates = memberStates(process);
    for (SimHost other : world.hosts) {
      @Nullable Liveness memberState = memberStates.get(other.actor);
      boolean correct =
          other == host
              || (other.isUp()
                  ? memberState == Liveness.ALIVE
                  : memberState == null || memberState == Liveness.DOWN);
      if (!correct) {
        return host + " sees " + other + " as " + (memberState == null ? "unknown" : memberState);
      }
    }
    return null;
  }

  private void check() {
    List<SimHost> up = world.hosts.stream().filter(SimHost::isUp).toList();
    boolean allHostsUp = up.size() == world.hosts.size();
    for (SimHost host : sample(up)) {
      if (allHostsUp) {
        checks.ledger.checkConverged(host);
      } else {
        checks.ledger.checkInvariants(host);
      }
    }
    ContentDigest first = up.getFirst().store.digest();
    for (SimHost host : up) {
      ContentDigest digest = host.store.digest();
      LazyAssert.check(
          digest.rows() == first.rows() && digest.rowCount() == first.rowCount(),
          () ->
              host
                  + " and "
                  + up.getFirst()
                  + " have the same versions but digest "
                  + digest
                  + " differs from "
                  + first);
      checkNothingLeaks(host, world);
      Duration sessionAge = Objects.requireNonNull(host.process()).oldestSession();
      LazyAssert.check(
          sessionAge.compareTo(SESSION_AGE_MAX) < 0,
          () -> host + " has had a session open for " + sessionAge.toSeconds() + " s");
    }
  }

  private List<SimHost> sample(List<SimHost> up) {
    var sample = new ArrayList<SimHost>();
    for (int i = 0; i < Math.min(NODES_READ, up.size()); i++) {
      sample.add(up.get(checks.sampling.nextInt(up.size())));
    }
    return sample;
  }

  static void checkNothingLeaks(SimHost host, World world) {
    SimProcess process = host.process();
    if (process != null) {
      int timersMax = TIMERS_OF_NODE_MAX + Math.max(world.hosts.size(), process.members().size());
      LazyAssert.check(
          process.timerCount() <= timersMax,
          () -> host + " runs " + process.timerCount() + " timers");
      LazyAssert.check(
          process.sessionCount() == openSyncs(process),
          () ->
              host
                  + " keeps "
                  + process.sessionCount()
                  + " streams for "
                  + openSyncs(process)
                  + " syncs");
      QueueLengths queues = process.queues();
      LazyAssert.check(queues.equals(QueueLengths.EMPTY), () -> host + " still queues " + queues);
    }
  }

  /// Returns the state of every other member, as a node sees it.
  static Map<ActorId, Liveness> memberStates(SimProcess process) {
    var states = new LinkedHashMap<ActorId, Liveness>();
    process.members().forEach(member -> states.put(member.identity().actor(), member.liveness()));
    return states;
  }

  /// Returns the number of syncs that a node has open as a client or as a server.
  private static int openSyncs(SimProcess process) {
    SyncStats stats = process.stats().sync();
    return stats.clientOpen() + stats.serverOpen();
  }
}
