package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.health.OwnerStatus;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Everything that is stored under one node name. Only the editing thread uses it, except for the
/// volatile fields and `instances`.
final class NodeEntry {
  private static final String LIVENESS_NAME = "Serf Health Status";
  private static final String UNCONFIRMED =
      "Neither its agent nor a peer confirms that the instance is running";

  final String name;
  final Map<String, Service> services = new HashMap<>();
  final Map<String, Check> checks = new HashMap<>();
  final AnnouncedResults results = new AnnouncedResults();
  final Set<String> remotelyProbed = new HashSet<>();
  final ConcurrentNavigableMap<String, Instance> instances = new ConcurrentSkipListMap<>();

  /// Null if only instances or checks are stored, which then stay hidden.
  @Nullable Node node;

  NodeLiveness liveness = NodeLiveness.ALIVE;
  OwnerStatus ownerStatus = OwnerStatus.UP;
  volatile @Nullable NodeView view;
  volatile long index;

  /// The checks by instance ID, ordered by their own ID. The node's checks have the empty ID.
  private final Map<String, List<Check>> checksByService = new HashMap<>();

  NodeEntry(String name) {
    this.name = name;
  }

  boolean isEmpty() {
    return node == null && services.isEmpty() && checks.isEmpty();
  }

  List<Check> checksOf(String serviceId) {
    return checksByService.getOrDefault(serviceId, List.of());
  }

  /// Returns the checks of an instance as its owner last reported them, in rows or announcements.
  List<Check> reportedChecks(String serviceId) {
    return results.applyTo(checksOf(serviceId), serviceId);
  }

  Status reportedStatus(String serviceId) {
    return worst(worst(Status.PASSING, reportedChecks("")), reportedChecks(serviceId));
  }

  void link(Check check) {
    var all = new ArrayList<>(checksOf(check.serviceId()));
    all.add(check);
    all.sort(Comparator.comparing(Check::id));
    checksByService.put(check.serviceId(), List.copyOf(all));
  }

  void unlink(Check check) {
    var all = new ArrayList<>(checksOf(check.serviceId()));
    all.remove(check);
    if (all.isEmpty()) {
      checksByService.remove(check.serviceId());
    } else {
      checksByService.put(check.serviceId(), List.copyOf(all));
    }
  }

  /// Builds the node's view from what is stored now.
  @Nullable NodeView buildView(long newIndex) {
    if (node == null) {
      return null;
    }
    var all = new ArrayList<Check>();
    Check derived = livenessCheck();
    if (derived != null) {
      all.add(derived);
    }
    for (Check each : reportedChecks("")) {
      if (derived == null || !each.id().equals(Check.LIVENESS_ID)) {
        all.add(each);
      }
    }
    NodeView previous = view;
    return new NodeView(
        node,
        AddressIndex.parse(node.address()),
        liveness,
        List.copyOf(all),
        worst(Status.PASSING, all),
        previous == null ? newIndex : previous.createIndex(),
        newIndex);
  }

  /// The name and the first two outputs are Consul's, because clients display and match them.
  private @Nullable Check livenessCheck() {
    return switch (liveness) {
      case ALIVE -> livenessCheck(Status.PASSING, "Agent alive and reachable");
      case FAILED -> livenessCheck(Status.CRITICAL, "Agent not live or unreachable");
      case UNSUPERVISED ->
          livenessCheck(
              Status.PASSING,
              "Agent unreachable; its instances are unsupervised, and peers probe them");
      case UNREACHABLE ->
          livenessCheck(
              Status.PASSING, "Most nodes are unreachable; this is the last known status");
      case EXTERNAL -> null;
    };
  }

  private static Check livenessCheck(Status status, String output) {
    return new Check(Check.LIVENESS_ID, LIVENESS_NAME, "", "", status, output, "", 0);
  }

  /// Builds the view of an instance from what is stored now. This is the one place that decides an
  /// instance's effective status.
  ///
  /// @param isLastResort whether its service has no other instance that could receive traffic
  @Nullable Instance buildInstance(
      String id, @Nullable Instance previous, boolean isLastResort, long newIndex) {
    Service service = services.get(id);
    NodeView host = view;
    if (service == null || host == null || results.isDeregistered(id)) {
      return null;
    }
    InetAddress ip;
    if (service.address().isEmpty()) {
      ip = host.ip();
    } else if (previous != null && previous.service().address().equals(service.address())) {
      ip = previous.ip();
    } else {
      ip = AddressIndex.parse(service.address());
    }
    List<Check> own = reportedChecks(id);
    String unreachable =
        switch (ownerStatus.verdictOf(id)) {
          case SUPERVISED, UNSUPERVISED -> null;
          case LAST_KNOWN -> isLastResort ? null : UNCONFIRMED;
          case DROPPED -> UNCONFIRMED;
          case UNREACHABLE -> "No peer can connect to the instance";
        };
    if (unreachable != null && liveness != NodeLiveness.FAILED) {
      var all = new ArrayList<>(own);
      all.add(
          new Check(
              Check.REACHABILITY_PREFIX + id,
              "Reachability",
              id,
              "",
              Status.CRITICAL,
              unreachable,
              "",
              0));
      own = List.copyOf(all);
    }
    return new Instance(
        host,
        service,
        ip,
        own,
        worst(host.status(), own),
        previous == null ? newIndex : previous.createIndex(),
        newIndex);
  }

  private static Status worst(Status initial, List<Check> checks) {
    Status worst = initial;
    for (Check each : checks) {
      worst = worst.worst(each.status());
    }
    return worst;
  }
}
