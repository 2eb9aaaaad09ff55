package dev.verdigris.discovery.catalog;

import dev.verdigris.collect.SmallCollections;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.SqlInstance;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.healthprotocol.OwnerStatus;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Everything that is stored under one node name. Only the editing thread uses it, except for the
/// volatile fields.
///
/// A large cluster has thousands of entries with few instances each, so the collections are
/// [allocated on demand][SmallCollections]. Add to them only with the methods of this class.
final class NodeEntry {
  private static final String LIVENESS_NAME = "Serf Health Status";
  private static final Check ALIVE_CHECK =
      livenessCheck(Status.PASSING, "Agent alive and reachable");

  final String name;

  Map<String, Service> services = Collections.emptyMap();

  /// The rows of queries, by ID. Each yields to a visible entry of [#services] with the same ID.
  Map<String, SqlInstance> sqlInstances = Collections.emptyMap();

  Map<String, Check> checks = Collections.emptyMap();
  final AnnouncedChanges announced = new AnnouncedChanges();
  Set<String> remotelyProbed = Collections.emptySet();

  /// The instances whose rows are mirrored from Consul. Announcements are about other registrations.
  Set<String> mirrored = Collections.emptySet();

  /// Ordered by ID.
  volatile Map<String, Instance> instances = Collections.emptyMap();

  /// Null if only instances or checks are stored, which then stay hidden.
  @Nullable Node node;

  OwnerStatus ownerStatus = OwnerStatus.UP;
  volatile @Nullable NodeView view;
  volatile long index;

  /// The checks by instance ID, ordered by their own ID. The node's checks have the empty ID.
  private Map<String, List<Check>> checksByService = Collections.emptyMap();

  NodeEntry(String name) {
    this.name = name;
  }

  boolean isEmpty() {
    return node == null && services.isEmpty() && sqlInstances.isEmpty() && checks.isEmpty();
  }

  /// Returns the row of a query that defines an instance, unless a registration replaces it.
  @Nullable SqlInstance sqlInstance(String id) {
    SqlInstance row = sqlInstances.get(id);
    return row == null || (services.containsKey(id) && !isObsolete(id)) ? null : row;
  }

  /// Returns an instance of either source.
  @Nullable Service service(String id) {
    SqlInstance row = sqlInstance(id);
    return row == null ? services.get(id) : row.service();
  }

  /// Returns the IDs of the instances of both sources, as a view.
  Set<String> instanceIds() {
    if (sqlInstances.isEmpty() || services.isEmpty()) {
      return Collections.unmodifiableSet((services.isEmpty() ? sqlInstances : services).keySet());
    }
    return new UnionSet<>(services.keySet(), sqlInstances.keySet());
  }

  List<Check> checksOf(String serviceId) {
    return checksByService.getOrDefault(serviceId, List.of());
  }

  /// Returns the checks of an instance as its owner last reported them, in rows or announcements.
  List<Check> reportedChecks(String serviceId) {
    SqlInstance row = sqlInstance(serviceId);
    if (row != null) {
      return row.status() == Status.PASSING
          ? List.of()
          : List.of(Check.ofRow(row.query(), serviceId, row.status()));
    }
    List<Check> rows = checksOf(serviceId);
    return mirrored.contains(serviceId) ? rows : announced.applyTo(rows, serviceId);
  }

  /// Returns whether an instance is obsolete, and no query defines another with its ID.
  boolean isHidden(String serviceId) {
    return isObsolete(serviceId) && !sqlInstances.containsKey(serviceId);
  }

  /// Returns whether an announcement says that the row of a registration is obsolete.
  boolean isObsolete(String serviceId) {
    Service row = services.get(serviceId);
    return row != null && !mirrored.contains(serviceId) && announced.hides(row);
  }

  Status reportedStatus(String serviceId) {
    return worst(worst(Status.PASSING, reportedChecks("")), reportedChecks(serviceId));
  }

  /// @return the replaced service
  @Nullable Service putService(Service service) {
    Service replaced = services.get(service.id());
    services = with(services, service.id(), service);
    updateRemotelyProbed(service.id());
    return replaced;
  }

  /// @param row null to remove it
  void setSqlInstance(String id, @Nullable SqlInstance row) {
    sqlInstances =
        row == null ? SmallCollections.without(sqlInstances, id) : with(sqlInstances, id, row);
    updateRemotelyProbed(id);
  }

  private void updateRemotelyProbed(String id) {
    Service service = services.containsKey(id) ? services.get(id) : service(id);
    remotelyProbed.remove(id);
    if (service != null && "true".equals(service.meta().get(Service.PROBE_REMOTELY_KEY))) {
      remotelyProbed = SmallCollections.writable(remotelyProbed, HashSet::new);
      remotelyProbed.add(id);
    }
  }

  /// @return the removed service
  @Nullable Service removeService(String id) {
    Service removed = services.get(id);
    services = SmallCollections.without(services, id);
    mirrored.remove(id);
    updateRemotelyProbed(id);
    return removed;
  }

  /// @return whether it has changed
  boolean setMirrored(String id, boolean isMirrored) {
    if (!isMirrored) {
      return mirrored.remove(id);
    }
    mirrored = SmallCollections.writable(mirrored, HashSet::new);
    return mirrored.add(id);
  }

  /// @return the replaced check
  @Nullable Check putCheck(Check check) {
    Check replaced = checks.get(check.id());
    checks = with(checks, check.id(), check);
    if (replaced != null) {
      unlink(replaced);
    }
    link(check);
    return replaced;
  }

  /// @return the removed check
  @Nullable Check removeCheck(String id) {
    Check removed = checks.get(id);
    if (removed != null) {
      checks = SmallCollections.without(checks, id);
      unlink(removed);
    }
    return removed;
  }

  void putInstance(String id, Instance instance) {
    Map<String, Instance> before = instances;
    instances = SmallCollections.with(before, id, instance, ConcurrentSkipListMap::new);
  }

  void removeInstance(String id) {
    Map<String, Instance> before = instances;
    instances = SmallCollections.without(before, id);
  }

  private void link(Check check) {
    var all = new ArrayList<>(checksOf(check.serviceId()));
    all.add(check);
    all.sort(Comparator.comparing(Check::id));
    checksByService = with(checksByService, check.serviceId(), List.copyOf(all));
  }

  private void unlink(Check check) {
    var all = new ArrayList<>(checksOf(check.serviceId()));
    all.remove(check);
    if (all.isEmpty()) {
      checksByService = SmallCollections.without(checksByService, check.serviceId());
    } else {
      checksByService = with(checksByService, check.serviceId(), List.copyOf(all));
    }
  }

  private static <V> Map<String, V> with(Map<String, V> map, String key, V value) {
    return SmallCollections.with(map, key, value, () -> HashMap.newHashMap(1));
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
        ownerStatus.liveness(),
        List.copyOf(all),
        worst(Status.PASSING, all),
        previous == null ? newIndex : previous.createIndex(),
        newIndex);
  }

  /// The name and the first two outputs are Consul's, because clients display and match them.
  private @Nullable Check livenessCheck() {
    return switch (ownerStatus.liveness()) {
      case ALIVE -> ALIVE_CHECK;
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
    Service service = service(id);
    NodeView host = view;
    if (service == null || host == null || isHidden(id)) {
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
    OwnerStatus.Verdict verdict = ownerStatus.verdictOf(id);
    Check unreachable =
        switch (verdict) {
          case SUPERVISED, UNSUPERVISED -> null;
          case LAST_KNOWN -> isLastResort ? null : Check.unconfirmed(id);
          case DROPPED -> Check.unconfirmed(id);
          case UNREACHABLE -> Check.unreachable(id, "No peer confirms that the instance works");
          case UNREACHABLE_FROM_HERE ->
              Check.unreachable(id, "This node cannot connect to the instance");
        };
    Instance.Scope scope =
        verdict == OwnerStatus.Verdict.LAST_KNOWN && isLastResort
            ? Instance.Scope.LAST_KNOWN
            : Instance.Scope.ALL_HOSTS;
    if (unreachable != null && ownerStatus.liveness() != NodeLiveness.FAILED) {
      own = Stream.concat(own.stream(), Stream.of(unreachable)).toList();
      scope =
          verdict == OwnerStatus.Verdict.UNREACHABLE_FROM_HERE ? Instance.Scope.THIS_HOST : scope;
    }
    SqlInstance row = sqlInstance(id);
    return new Instance(
        host,
        service,
        ip,
        own,
        worst(host.status(), own),
        scope,
        row == null ? null : row.query(),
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
