package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.healthtracker.Explanation.Observation;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.HealthProtocol;
import dev.verdigris.healthprotocol.InstanceDirectory;
import dev.verdigris.healthprotocol.OwnerStatus;
import dev.verdigris.healthprotocol.ProbePlan;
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
    var ranks = rank(service, otherRegion);
    var all = new ArrayList<Explanation>();
    service.instances().forEach(each -> all.add(explain(each, ranks.get(each))));

    otherRegion.stream()
        .filter(ranks::containsKey)
        .forEach(each ->
            all.add(
                new Explanation(
                    each, ranks.get(each), Explanation.failoverReason(each), List.of())));
    return all;
  }

  /// Explains some instances of a service, without their observations.
  List<Explanation> explainBriefly(
      ServiceView service, List<Instance> selected, List<Instance> otherRegion) {
    var ranks = rank(service, otherRegion);
    return selected.stream()
        .map(each ->
            new Explanation(each, ranks.get(each), reason(each, ranks.get(each)), List.of()))
        .toList();
  }

  private IdentityHashMap<Instance, Ranking.Rank> rank(
      ServiceView service, List<Instance> otherRegion) {
    var ranks = new IdentityHashMap<Instance, Ranking.Rank>();
    var datacenters = new TreeSet<>(List.of(self.datacenter()));
    service.instances().forEach(each -> datacenters.add(each.node().datacenter()));
    for (String datacenter : datacenters) {
      List<Instance> remote =
          datacenter.equalsIgnoreCase(self.datacenter()) ? otherRegion : List.of();
      Ranking best = Ranking.of(service, datacenter, false, null, () -> remote);
      best.instances().forEach(each -> ranks.put(each, best.rank()));
    }
    return ranks;
  }

  private Explanation explain(Instance instance, Ranking.@Nullable Rank rank) {
    String node = instance.node().name();
    List<Check> reported = instance.reportedChecks();
    var observations = new ArrayList<Observation>();
    ActorId owner = directory.ownerOf(node);
    // The rows of an external or imported check do not record who ran it.
    String observer = owner == null ? "external" : node;
    reported.forEach(check -> observations.add(Observation.of(observer, check)));
    if (owner != null) {
      observations.add(observeAgent(owner));
      addProbes(owner, instance.service().id(), observations);
      if (instance.scope() == Instance.Scope.THIS_HOST) {
        observations.add(new Observation(self.name(), "port", "unreachable", 0, ""));
      }
    }
    return new Explanation(instance, rank, reason(instance, rank), observations);
  }

  String reason(Instance instance, Ranking.@Nullable Rank rank) {
    String reason =
        statusReason(
            instance, instance.reportedChecks(), directory.ownerOf(instance.node().name()));
    if (instance.isDrained()) {
      reason += "; it has weight 0, so address lookups and xDS prefer all other instances";
    }
    return rank == Ranking.Rank.FAIL_OPEN ? "its service fails open, although " + reason : reason;
  }

  private Observation observeAgent(ActorId owner) {
    Moment since = protocol.unsupervisedSince(owner);
    String state =
        switch (protocol.statusOf(owner).liveness()) {
          case ALIVE, EXTERNAL -> since == null ? "alive" : "suspected";
          case UNSUPERVISED, FAILED -> protocol.hasLeft(owner) ? "left" : "down";
          case UNREACHABLE -> "unreachable";
        };
    long sinceMillis = since == null ? 0 : unixMillis - now.since(since).toMillis();
    return new Observation(self.name(), "agent", state, sinceMillis, "");
  }

  private void addProbes(ActorId owner, String instance, List<Observation> observations) {
    for (HealthProtocol.Report report : protocol.reportsOn(owner, instance)) {
      var seen = report.observation();
      String prober = directory.nameOf(report.prober());
      long at = seen.atMillis();
      observations.add(
          switch (seen.finding()) {
            case OPEN -> new Observation(prober, "port", "open", at, "");
            case EXPIRED -> new Observation(prober, "port", "open", at, "no longer counts");
            case PASSING -> new Observation(prober, "checks", "passing", at, "");
            case FAILING -> new Observation(prober, "checks", "critical", at, "");
            case UNREACHABLE, LOST, WITHDRAWN ->
                new Observation(prober, "port", "unreachable", at, "");
          });
    }
  }

  private String statusReason(Instance instance, List<Check> reported, @Nullable ActorId owner) {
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
          status.liveness().isDown()
              ? "unsupervised: " + outage(owner) + ", but " + peerEvidence(owner, id)
              : "unsupervised: this node has lost most of its peers, and keeps the instance";
      case LAST_KNOWN ->
          instance.isUnreachable()
              ? dropReason(owner, instance.service())
              : protocol.isIsolated()
                  ? "last known: this node has lost most of its peers, and reaches no other"
                      + " instance"
                  : "last known: this node was cut off, and has no new result from its agent yet";
      case UNREACHABLE -> "it sets probe_remotely, and " + peerFailure(owner, id);
      case UNREACHABLE_FROM_HERE ->
          "this node cannot connect to its port, and gets no response from its agent";
      case DROPPED ->
          protocol.predatesReboot(owner, id)
              ? "its host has rebooted, and its port has not been open since"
              : dropReason(owner, instance.service());
    };
  }

  private String outage(ActorId owner) {
    return protocol.hasAnnouncedRestart(owner) ? "its agent has stopped" : "its agent is down";
  }

  private boolean hasFinding(ActorId owner, String id, Finding finding) {
    return protocol.reportsOn(owner, id).stream()
        .anyMatch(each -> each.observation().finding() == finding);
  }

  private String peerEvidence(ActorId owner, String id) {
    ProbePlan plan = directory.planOf(owner, id);
    if (directory.followsHost(owner, id)) {
      return protocol.reportsOn(owner, id).isEmpty()
          ? "its host responds"
          : "peers find its port open";
    } else if (plan.isComplete() && plan.checks().isEmpty()) {
      return "peers find its port open, and have no check to run";
    } else if (plan.isComplete() && hasFinding(owner, id, Finding.PASSING)) {
      return "peers still pass its checks";
    }
    return "its port is open, which replaces its checks for "
        + (protocol.hasAnnouncedRestart(owner) ? "discovery.keep_restarting_for" : "a few seconds");
  }

  private String peerFailure(ActorId owner, String id) {
    ProbePlan plan = directory.planOf(owner, id);
    if (hasFinding(owner, id, Finding.FAILING)) {
      return plan.checks().stream().allMatch(ProbePlan.Check::isPortTest)
          ? "it fails the TCP check that peers run, which needs it to respond to or close a"
              + " connection"
          : "it fails the checks that peers run";
    } else if (hasFinding(owner, id, Finding.EXPIRED)) {
      return plan.isComplete()
          ? "its check refuses peers or answers them with 3xx or 4xx, and its open port no longer"
              + " counts"
          : "it has a check that peers cannot run, and its open port no longer counts";
    } else if (hasFinding(owner, id, Finding.LOST) || hasFinding(owner, id, Finding.UNREACHABLE)) {
      return "no peer can connect to its port";
    }
    return "no peer has confirmed that it works";
  }

  private String dropReason(ActorId owner, Service service) {
    String id = service.id();
    if (protocol.hasLeft(owner)) {
      return "its node has left";
    } else if (protocol.isUnchecked(owner, id)) {
      return "its agent has started, but has not checked it yet";
    } else if (!service.mayOutliveOwner()) {
      return outage(owner) + ", and its keep_unsupervised is neither true nor port";
    } else if (directory.followsHost(owner, id)
        && !protocol.hasOutageExpired(owner, now)
        && protocol.reportsOn(owner, id).isEmpty()) {
      return outage(owner)
          + (protocol.statusOf(owner).verdictOf(InstanceDirectory.HOST)
                  == OwnerStatus.Verdict.UNSUPERVISED
              ? ", and its port is closed or does not respond"
              : ", and its host does not respond");
    } else if (!directory.followsHost(owner, id) && !protocol.isProbeable(owner, id)) {
      return outage(owner)
          + (service.port() == 0
              ? ", and it has no port for peers to test"
              : ", and it has no address and port that peers may probe (a cluster on loopback"
                  + " probes only localhost and this machine's IP addresses; others probe no"
                  + " loopback or link-local address)");
    } else if (protocol.hasOutageExpired(owner, now)) {
      return "its agent has been down for longer than discovery.keep_unsupervised_for";
    }
    return outage(owner) + ", and " + peerFailure(owner, id);
  }
}
