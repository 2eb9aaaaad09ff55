package dev.verdigris.discovery.health;

import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.health.Explanation.Observation;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.health.HealthEntry.Finding;
import dev.verdigris.health.HealthProtocol;
import dev.verdigris.health.OwnerStatus;
import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects the evidence behind each instance's effective status. Runs on the health thread.
///
/// @param self this node
record Explainer(
    HealthProtocol protocol, OwnerDirectory directory, Node self, Moment now, long unixMillis) {
  /// @param otherRegion the instances to which the service would fail over
  List<Explanation> explain(ServiceView service, List<Instance> otherRegion) {
    var ranks = new IdentityHashMap<Instance, Ranking.Rank>();
    var datacenters = new TreeSet<>(List.of(self.datacenter()));
    service.instances().forEach(each -> datacenters.add(each.node().datacenter()));
    for (String datacenter : datacenters) {
      List<Instance> remote =
          datacenter.equalsIgnoreCase(self.datacenter()) ? otherRegion : List.of();
      Ranking best = Ranking.of(service, datacenter, false, null, () -> remote);
      best.instances().forEach(each -> ranks.put(each, best.rank()));
    }
    var all = new ArrayList<Explanation>();
    service.instances().forEach(each -> all.add(explain(each, ranks.get(each))));
    String reason = "no local instance is healthy, so the service fails over to ";
    otherRegion.stream()
        .filter(ranks::containsKey)
        .forEach(
            each ->
                all.add(
                    new Explanation(
                        each, ranks.get(each), reason + each.node().datacenter(), List.of())));
    return all;
  }

  private Explanation explain(Instance instance, Ranking.@Nullable Rank rank) {
    String node = instance.node().name();
    List<Check> reported =
        instance.allChecks().stream()
            .filter(each -> !each.id().equals(Check.LIVENESS_ID))
            .filter(each -> !each.id().startsWith(Check.REACHABILITY_PREFIX))
            .toList();
    var observations = new ArrayList<Observation>();
    ActorId owner = directory.ownerOf(node);
    // The rows of an external or imported check do not record who ran it.
    String observer = owner == null ? "external" : node;
    reported.forEach(check -> observations.add(Observation.of(observer, check)));
    if (owner != null) {
      observations.add(observeAgent(owner));
      addProbes(owner, instance.service().id(), observations);
    }
    return new Explanation(instance, rank, reason(instance, reported, owner), observations);
  }

  private Observation observeAgent(ActorId owner) {
    Moment since = protocol.unsupervisedSince(owner);
    String state =
        switch (protocol.statusOf(owner).agent()) {
          case UP -> since == null ? "alive" : "suspected";
          case DOWN -> protocol.hasLeft(owner) ? "left" : "down";
          case UNREACHABLE -> "unreachable";
        };
    long sinceMillis = since == null ? 0 : unixMillis - now.since(since).toMillis();
    return new Observation(self.name(), "agent", state, sinceMillis, "");
  }

  private void addProbes(ActorId owner, String instance, List<Observation> observations) {
    for (HealthProtocol.Report report : protocol.reportsOn(owner, instance)) {
      var seen = report.observation();
      boolean hasChecks = directory.runsChecks(owner, instance);
      boolean isOpen = seen.finding() == Finding.CONFIRMED || seen.finding() == Finding.FAILING;
      String prober = directory.nameOf(report.prober());
      observations.add(
          hasChecks && isOpen
              ? new Observation(
                  prober,
                  "checks",
                  seen.finding() == Finding.CONFIRMED ? "passing" : "critical",
                  seen.atMillis(),
                  "")
              : new Observation(
                  prober, "port", isOpen ? "open" : "unreachable", seen.atMillis(), ""));
    }
  }

  private String reason(Instance instance, List<Check> reported, @Nullable ActorId owner) {
    for (Check each : reported) {
      if (each.status() == Status.CRITICAL) {
        return each.isMaintenance()
            ? "it is in maintenance"
            : "check " + each.id() + " is critical";
      }
    }
    String id = instance.service().id();
    if (owner == null) {
      return "it is external or imported, and has no critical check";
    }
    OwnerStatus status = protocol.statusOf(owner);
    return switch (status.verdictOf(id)) {
      case SUPERVISED ->
          protocol.isUnchecked(owner, id)
              ? "its agent has just started, and the earlier status stands until the first result"
              : reported.isEmpty()
                  ? "it has no check, and its agent is not down"
                  : "no check is critical";
      case UNSUPERVISED ->
          status.agent() == OwnerStatus.Agent.DOWN
              ? "unsupervised: its agent is down, but " + peerEvidence(owner, id)
              : "unsupervised: this node has lost most of its peers, and keeps the instance";
      case LAST_KNOWN ->
          instance.isUnreachable()
              ? "its agent is silent, and no peer reaches it"
              : "last known: this node has lost most of its peers, and reaches no other instance";
      case UNREACHABLE -> "it sets probe_remotely, and " + peerFailure(owner, id);
      case UNREACHABLE_FROM_HERE ->
          "this node can reach neither its agent nor its port, although others can";
      case DROPPED -> dropReason(owner, id);
    };
  }

  private String peerEvidence(ActorId owner, String id) {
    if (!directory.planOf(owner, id).isComplete()) {
      return "its port is open, which counts for a short time";
    }
    return directory.runsChecks(owner, id) ? "peers still pass its checks" : "peers still reach it";
  }

  private String peerFailure(ActorId owner, String id) {
    if (protocol.reportsOn(owner, id).stream()
        .anyMatch(each -> each.observation().finding() == Finding.FAILING)) {
      return "it fails the checks that peers run";
    }
    return directory.runsChecks(owner, id) ? "no peer passes its checks" : "no peer reaches it";
  }

  private String dropReason(ActorId owner, String id) {
    if (protocol.hasLeft(owner)) {
      return "its node has left";
    } else if (protocol.isUnchecked(owner, id)) {
      return "its agent has started, but has not checked it yet";
    } else if (!directory.mayOutliveOwner(owner, id)) {
      return "its agent is down, and it sets keep_unsupervised to false";
    } else if (!protocol.isProbeable(owner, id)) {
      return "its agent is down, and it has no address and port that peers may probe"
          + " (a cluster on loopback probes only localhost and this machine's IP addresses;"
          + " others probe no loopback or link-local address)";
    } else if (protocol.hasOutageExpired(owner, now)) {
      return "its agent has been down for longer than discovery.keep_unsupervised_for";
    } else if (!directory.planOf(owner, id).isComplete()) {
      return "its agent is silent, and it has a check that peers cannot run";
    }
    return "its agent is silent, and " + peerFailure(owner, id);
  }
}
