package dev.verdigris.sim;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Position;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.sync.LagView;
import dev.verdigris.verify.VerifyOptions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What `health`, `members` and the commands that check and repair rows report about a [SystemCluster]. The
/// methods that find a problem expect all hosts to run.
public final class ClusterHealth {
  private static final int RANGE_ROWS = 512;

  private final SystemCluster cluster;
  private final World world;
  private final VerificationCheck verification;
  private boolean hasAlteredRows;

  ClusterHealth(SystemCluster cluster) {
    this.cluster = cluster;
    world = cluster.world;
    verification = new VerificationCheck(cluster.observer, /* hasManyRows= */ true);
  }

  /// Describes a node that has not caught up, is recovering from a fork, or is wrong about a member.
  public Optional<String> findUnreadyNode() {
    return findProblem(this::unreadiness);
  }

  private @Nullable String unreadiness(SimProcess process) {
    SimHost host = process.host();
    if (!process.isCaughtUp() && cluster.livingHosts().size() > 1) {
      return "has not caught up";
    }
    if (host.actorEndsAfter != null) {
      return "has yet to restart as a new actor";
    }
    if (!process.node().forks().stats().unresolved().isEmpty()) {
      return "has unresolved forks: " + process.node().forks().stats();
    }
    Map<ActorId, Liveness> members = ConvergenceCheck.memberStates(process);
    for (SimHost other : cluster.livingHosts()) {
      Liveness liveness = members.remove(other.actor);
      if (other != host && (liveness != Liveness.ALIVE || other.actor.equals(host.actor))) {
        return "sees " + other + " as " + liveness;
      }
    }
    members.values().removeIf(liveness -> liveness == Liveness.DOWN);
    return members.isEmpty() ? null : "lists members that are gone: " + members;
  }

  /// Describes a node that is behind another, or has parked or provisional versions.
  public Optional<String> findUnsettledNode() {
    return findUnreadyNode().or(() -> findProblem(this::backlog));
  }

  private @Nullable String backlog(SimProcess process) {
    SimHost host = process.host();
    SimProcess first = Objects.requireNonNull(cluster.livingHosts().getFirst().process());
    if (process.isWriting() || process.node().hasPendingChanges()) {
      return "is writing";
    }
    if (!completeVersions(host).equals(completeVersions(first.host()))) {
      return "has the versions %s, but %s has %s"
          .formatted(host.versionVector(), first.host(), first.host().versionVector());
    }
    if (!process.node().forks().digest().equals(first.node().forks().digest())) {
      return "knows other epochs than " + first.host();
    }
    if (!host.store.query(DdlCluster.PARKED).isEmpty()) {
      return "has parked versions: " + host.store.query(DdlCluster.PARKED);
    }
    if (process.node().awaitsDependencies()) {
      return "has provisional versions: " + host.store.loadProvisionalVersions();
    }
    LagView lag = process.node().lag(world.schedule.now());
    return lag.actors().isEmpty() ? null : "reports that it is behind: " + lag;
  }

  private static SortedMap<ActorId, RangeSet> completeVersions(SimHost host) {
    var complete = new TreeMap<ActorId, RangeSet>();
    host.versionVector().forEach((actor, each) -> complete.put(actor, each.completeVersions()));
    complete.values().removeIf(RangeSet::isEmpty);
    return complete;
  }

  /// Returns whether a host has started on a copy of a disk.
  public boolean hasForks() {
    return cluster.observer.ledger.hasForks();
  }

  /// Returns whether a token may wait for a destroyed host, on which a copy of its writer's disk may have run.
  public boolean mayAwaitDestroyedCopy(Position token) {
    return cluster.observer.ledger.isForked(token.actor())
        && cluster.livingHosts().size() < world.hosts.size();
  }

  /// Counts the hosts that have reported `stale`, because they had missed a collection of tombstones.
  public int staleHosts() {
    return cluster.observer.staleHosts.size();
  }

  /// Counts how often a node has suspected another.
  public long suspicions() {
    return cluster.observer.suspicions;
  }

  /// Describes two nodes whose digests of rows differ.
  public Optional<String> findDifferentRows() {
    SimHost first = cluster.livingHosts().getFirst();
    ContentDigest expected = first.store.digest();
    return findProblem(process ->
        process.host().store.digest().rows() == expected.rows()
            ? null
            : "has other rows than " + first);
  }

  private Optional<String> findProblem(Function<SimProcess, @Nullable String> check) {
    for (SimHost host : cluster.livingHosts()) {
      SimProcess process = host.process();
      String problem = process == null ? "is down" : check.apply(process);
      if (problem != null) {
        return Optional.of(host + " " + problem);
      }
    }
    return Optional.empty();
  }

  /// Fails if a settled node keeps timers, streams or queued work, or if `db check` finds damage on one host.
  public void checkInvariants(int checkedHost) {
    cluster.livingHosts().forEach(host -> ConvergenceCheck.checkNothingLeaks(host, world));
    if (hasAlteredRows) {
      return; // `db check` rightly reports a tombstone that a disk has lost, which no repair
      // restores.
    }
    SimHost host = world.hosts.get(checkedHost);
    var findings =
        Checker.check(FaultyStore.of(host).replica().connection(), CheckProgress.NONE).findings();
    LazyAssert.check(findings.isEmpty(), () -> host + " fails its check: " + findings);
  }

  /// Runs a pass of the background comparison, which repairs the host's own rows. Virtual time advances.
  public void verify(int host, int peer, RandomGenerator random) {
    List<SimHost> hosts = world.hosts;
    new VerificationPass(world, hosts.get(host), RANGE_ROWS, random)
        .run(hosts.get(peer), VerifyOptions.Repair.LOCAL);
  }

  /// Compares two random nodes, and fails if they report a difference. Virtual time advances.
  public void checkNoFalseAlarm() {
    verification.checkNoFalseAlarm();
  }

  /// Alters rows on the disk of a settled node, and has verification repair them while other hosts write.
  ///
  /// @param settle waits until all nodes have the same versions
  public void alterAndRepairRows(IntConsumer write, Runnable settle) {
    hasAlteredRows = true;
    verification.damageAndRepair(host -> write.accept(host.index));
    settle.run();
    verification.repairRemainder();
    cluster
        .livingHosts()
        .forEach(host -> host.store.syncDisk()); // or a power failure undoes the repair
  }
}
