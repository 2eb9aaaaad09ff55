package dev.verdigris.discovery.health;

import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.health.Explanation.Observation;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.health.HealthProtocol;
import dev.verdigris.health.OwnerStatus;
import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the evidence behind each instance's effective status. Runs on the health thread.
///
/// @param self the name of this node
record Explainer(
    HealthProtocol protocol, OwnerDirectory directory, String self, Moment now, long unixMillis) {
  List<Explanation> explain(ServiceView service) {
    Set<Instance> returned = Collections.newSetFromMap(new IdentityHashMap<>());
    service.instances().stream()
        .map(each -> each.node().datacenter())
        .distinct()
        .forEach(datacenter -> returned.addAll(service.available(datacenter, false)));
    return service.instances().stream()
        .map(each -> explain(each, returned.contains(each)))
        .toList();
  }

  private Explanation explain(Instance instance, boolean isReturned) {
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
    return new Explanation(instance, isReturned, reason(instance, reported, owner), observations);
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
    return new Observation(self, "agent", state, sinceMillis, "");
  }

  private void addProbes(ActorId owner, String instance, List<Observation> observations) {
    for (HealthProtocol.Report report : protocol.reportsOn(owner, instance)) {
      var seen = report.observation();
      String result =
          switch (seen.finding()) {
            case REACHABLE -> "open";
            case UNREACHABLE, LOST, WITHDRAWN -> "unreachable";
          };
      observations.add(
          new Observation(directory.nameOf(report.prober()), "port", result, seen.atMillis(), ""));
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
              ? "unsupervised: its agent is down, but it passed its checks and peers still reach it"
              : "unsupervised: this node has lost most of its peers, and keeps the instance";
      case LAST_KNOWN ->
          instance.isUnreachable()
              ? "its agent is silent, and no peer reaches it"
              : "last known: this node has lost most of its peers, and reaches no other instance";
      case UNREACHABLE -> "it sets probe_remotely, and no peer can connect to it";
      case DROPPED -> dropReason(owner, id);
    };
  }

  private String dropReason(ActorId owner, String id) {
    if (protocol.hasLeft(owner)) {
      return "its node has left";
    } else if (protocol.isUnchecked(owner, id)) {
      return "its agent has started, but has not checked it yet";
    } else if (!protocol.isProbeable(owner, id)) {
      return "its agent is down, and it has no address and port that peers may probe"
          + " (a cluster on loopback probes only localhost and this machine's IP addresses;"
          + " others probe no loopback or link-local address)";
    } else if (protocol.hasOutageExpired(owner, now)) {
      return "its agent has been down for longer than discovery.keep_unsupervised_for";
    }
    return "its agent is silent, and no peer reaches it";
  }
}
