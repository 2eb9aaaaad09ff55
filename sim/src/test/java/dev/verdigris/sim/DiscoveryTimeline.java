package dev.verdigris.sim;

import dev.verdigris.sim.DiscoveryInstance.Kind;
import dev.verdigris.sim.DiscoveryInstance.State;
import dev.verdigris.sim.network.SimNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// For how long each fact about a [DiscoveryCluster] has been true. It reads only the truth, and of
/// the product only whether a catalog is ready to serve, whether a node is isolated, and its members and neighbors.
final class DiscoveryTimeline {
  /// How long the nodes get to agree on the members after an agent or a link has returned.
  static final Duration SETTLE = Duration.ofSeconds(15);

  /// Up to this share of lost packets, a host's network counts as working.
  private static final double LIGHT_LOSS = 0.05;

  private static final long FOREVER_NANOS = Duration.ofDays(1).toNanos();

  /// The time for which a condition has held without interruption.
  final class Streak {
    private long sinceNanos = Long.MAX_VALUE;

    void update(boolean holds) {
      sinceNanos =
          holds ? Math.min(sinceNanos, isFirstUpdate ? -FOREVER_NANOS : nowNanos) : Long.MAX_VALUE;
    }

    boolean holds() {
      return sinceNanos != Long.MAX_VALUE;
    }

    boolean lasts(Duration duration) {
      return sinceNanos <= nowNanos - duration.toNanos();
    }

    boolean covers(Streak other) {
      return sinceNanos <= other.sinceNanos;
    }
  }

  final class HostFacts {
    final Streak running = new Streak();
    final Streak serving = new Streak();
    final Streak silent = new Streak();
    final Streak off = new Streak();
    final Streak isolated = new Streak();
    final Streak storeWorking = new Streak();
    final Streak fileWorking = new Streak();

    /// Gossip with every other host is cut in at least one direction, so membership declares them down.
    final Streak disconnected = new Streak();

    /// It has kept its name and its actor.
    final Streak sameIdentity = new Streak();

    /// The node is not in maintenance.
    final Streak inService = new Streak();

    /// A running neighbor is behind a cut. A node probes only its neighbors regularly.
    private boolean probesAcrossCut;

    /// Some active member is not a neighbor.
    private boolean hasStrangers;

    /// How long the agent did not serve, the last time or so far.
    Duration outage = Duration.ZERO;

    /// Whether the cluster had settled since the outage before that one.
    boolean isSingleOutage = true;

    private long outageStartNanos;
    private int processCount;
    private int identityChanges;

    /// Whether the agent has started or resumed since the last update, even if it has ended again.
    private boolean hasJustReturned;

    private void update(DiscoveryHost host) {
      DiscoveryAgent agent = cluster.runningAgent(host);
      if (agent == null && running.holds()) {
        isSingleOutage = serving.lasts(SETTLE);
        outageStartNanos = isSingleOutage ? nowNanos : outageStartNanos;
      }
      hasJustReturned =
          host.machine.processCount != processCount || (agent != null && !running.holds());
      processCount = host.machine.processCount;
      sameIdentity.update(identityChanges == host.identityChanges);
      identityChanges = host.identityChanges;
      running.update(agent != null);
      isolated.update(agent != null && agent.isIsolated());
      off.update(host.state == DiscoveryHost.State.OFF);
      silent.update(agent == null && !hasJustReturned);
      disconnected.update(
          cluster.hosts.stream()
              .allMatch(each ->
                  each == host || cluster.world.network.isCutEitherWay(each.index, host.index)));
      fileWorking.update(host.agent == null || host.agent.canWriteRegistrations());
      serving.update(agent != null && agent.isServing());
      storeWorking.update(cluster.isStoreWorking(host));
      inService.update(!host.isInMaintenance && !host.isMaintenancePending);
      outage = serving.holds() ? outage : Duration.ofNanos(nowNanos - outageStartNanos);
    }

    private void updateNeighbors(DiscoveryHost host) {
      DiscoveryAgent agent = cluster.runningAgent(host);
      List<DiscoveryHost> neighbors =
          agent == null
              ? List.of()
              : agent.process.neighbors().stream()
                  .map(peer -> cluster.hosts.get(SimHost.indexOf(peer.address())))
                  .toList();
      if (agent != null) {
        long active = agent.members().stream().filter(each -> each.liveness().isActive()).count();
        cluster.thresholds.onNeighbors(neighbors.size(), active);
        hasStrangers = neighbors.size() < active;
      }
      probesAcrossCut =
          neighbors.stream()
              .anyMatch(each -> cluster.isTcpCut(host, each) && cluster.runningAgent(each) != null);
    }
  }

  /// The facts about an owner from the position of a host that asks.
  final class PairFacts {
    /// Gossip works in both directions.
    final Streak linked = new Streak();

    final Streak unlinked = new Streak();

    /// False only while two new actors are not members of each other. Each knows just the other's former actor,
    /// so they meet only through a third node, or with the next announcement to a bootstrap peer.
    final Streak met = new Streak();

    /// Both agents have served and been linked for [#SETTLE], in an orderly network.
    final Streak heard = new Streak();

    /// The owner does not run, or is on the other side of a partition.
    final Streak unheard = new Streak();

    /// Neither gossip nor other traffic works, and no cut has begun or ended. In a large cluster, it begins
    /// only when one of the two has a neighbor behind a cut, as the manual states.
    final Streak severed = new Streak();
  }

  final class InstanceFacts {
    /// It is registered, out of maintenance, healthy, and has reported in time.
    final Streak good = new Streak();

    /// Its own check fails, on any node that runs it.
    final Streak failing = new Streak();

    /// No other host can connect to its port.
    final Streak closed = new Streak();

    /// The opposite of [#closed].
    final Streak listening = new Streak();

    /// Every host can connect to its port.
    final Streak open = new Streak();

    /// A deregistration, a move or the beginning of maintenance has been acknowledged.
    final Streak withdrawn = new Streak();

    /// The same, without the maintenance of its whole node.
    final Streak unlisted = new Streak();

    private void update(DiscoveryInstance each) {
      DiscoveryHost host = each.host;
      boolean isHealthy = each.state == State.HEALTHY && host.state == DiscoveryHost.State.RUNNING;
      boolean isListed = each.isRegistered && !each.isInMaintenance;
      boolean isFresh =
          each.kind != Kind.TTL
              || nowNanos - each.reportedNanos < each.period.minusSeconds(1).toNanos();
      good.update(
          isListed
              && !each.isPending
              && !host.isInMaintenance
              && !host.isMaintenancePending
              && isHealthy
              && isFresh);
      failing.update(
          switch (each.kind) {
            case NO_CHECK, ROW, HOST -> false;
            case TCP -> each.state == State.DEAD;
            default -> each.state != State.HEALTHY || host.state == DiscoveryHost.State.HUNG;
          });
      DiscoveryInstance listener =
          each.kind == Kind.HOST
              ? each
              : Objects.requireNonNull(cluster.listenerAt(each.address, each.port));
      closed.update(
          listener.state == State.DEAD
              || listener.isFirewalled
              || host.state == DiscoveryHost.State.OFF);
      listening.update(!closed.holds());
      open.update(
          each.kind == Kind.HOST
              ? cluster.hosts.stream().allMatch(other -> cluster.reachesGossipPort(other, host))
              : !closed.holds() && !cluster.hasTcpCut(host));
      unlisted.update(!isListed && !each.isPending);
      withdrawn.update(unlisted.holds() || (host.isInMaintenance && !host.isMaintenancePending));
    }
  }

  /// No link is cut, and no host loses many packets.
  final Streak clean = new Streak();

  /// No host loses many packets, and gossip is cut, if at all, between whole groups in both directions.
  final Streak orderly = new Streak();

  /// One [Kind#HOST] for each host, by its index.
  final List<DiscoveryInstance> hostSubjects;

  private final DiscoveryCluster cluster;
  private final List<HostFacts> hosts = new ArrayList<>();
  private final List<PairFacts> pairs = new ArrayList<>();
  private final Map<DiscoveryInstance, InstanceFacts> instances = new IdentityHashMap<>();
  private long nowNanos;
  private int cutChanges;
  private boolean isFirstUpdate = true;

  /// @param cluster has settled, so what is true now counts as having always been true
  DiscoveryTimeline(DiscoveryCluster cluster) {
    this.cluster = cluster;
    hostSubjects = cluster.hosts.stream().map(DiscoveryInstance::ofHost).toList();
    for (DiscoveryHost _ : cluster.hosts) {
      hosts.add(new HostFacts());
      cluster.hosts.forEach(_ -> pairs.add(new PairFacts()));
    }
    update();
    isFirstUpdate = false;
  }

  HostFacts of(DiscoveryHost host) {
    return hosts.get(host.index);
  }

  PairFacts of(DiscoveryHost asker, DiscoveryHost owner) {
    return pairs.get(asker.index * hosts.size() + owner.index);
  }

  InstanceFacts of(DiscoveryInstance instance) {
    return instances.computeIfAbsent(instance, _ -> new InstanceFacts());
  }

  private static boolean haveMet(DiscoveryHost asker, DiscoveryHost owner) {
    return asker == owner
        || asker.identityChanges == 0
        || owner.identityChanges == 0
        || (asker.agent != null
            && asker.agent.members().stream()
                .anyMatch(each -> each.identity().actor().equals(owner.machine.actor)));
  }

  void update() {
    nowNanos = cluster.now();
    boolean isLossy = false;
    boolean isCut = false;
    boolean isIrregular = false;
    SimNetwork network = cluster.world.network;
    for (DiscoveryHost host : cluster.hosts) {
      of(host).update(host);
      of(host).updateNeighbors(host);
      isLossy |= host.loss > LIGHT_LOSS;
      for (DiscoveryHost other : cluster.hosts) {
        boolean isLinked = !network.isCutEitherWay(host.index, other.index);
        isCut |= !isLinked;
        isIrregular |= !isLinked && !network.isCut(host.index, other.index);
        for (int third = 0; isLinked && third < hosts.size(); third++) {
          isIrregular |= network.isCut(host.index, third) != network.isCut(other.index, third);
        }
      }
    }
    clean.update(!isLossy && !isCut);
    orderly.update(!isLossy && !isIrregular);
    for (DiscoveryHost asker : cluster.hosts) {
      // A host from the other side of a partition may have heard from an owner more recently.
      boolean hasGainedLink =
          cluster.hosts.stream()
              .anyMatch(each ->
                  of(asker, each).unlinked.holds()
                      && !network.isCutEitherWay(asker.index, each.index));
      for (DiscoveryHost owner : cluster.hosts) {
        PairFacts pair = of(asker, owner);
        boolean wasLinked = pair.linked.holds();
        pair.linked.update(!network.isCutEitherWay(asker.index, owner.index));
        pair.unlinked.update(!pair.linked.holds());
        pair.met.update(haveMet(asker, owner));
        // Since the last update, the link has returned, and only then has the owner fallen silent.
        boolean wasBrieflyHeard =
            !wasLinked && pair.linked.holds() && owner.cutChangesBeforeOutage > cutChanges;
        boolean isNoticeable =
            pair.severed.holds()
                || !of(asker).hasStrangers
                || of(asker).probesAcrossCut
                || of(owner).probesAcrossCut;
        pair.severed.update(
            cluster.isTcpCut(asker, owner) && cutChanges == cluster.cutChanges && isNoticeable);

        pair.unheard.update(
            (of(owner).silent.holds() && !wasBrieflyHeard)
                || (orderly.holds()
                    && !pair.linked.holds()
                    && !of(owner).hasJustReturned
                    && !hasGainedLink));
        pair.heard.update(
            of(asker).serving.lasts(SETTLE)
                && of(owner).serving.lasts(SETTLE)
                && pair.linked.lasts(SETTLE)
                && orderly.lasts(SETTLE));
      }
    }
    cutChanges = cluster.cutChanges;
    cluster.instances.forEach(each -> of(each).update(each));
    hostSubjects.forEach(each -> of(each).update(each));
  }
}
