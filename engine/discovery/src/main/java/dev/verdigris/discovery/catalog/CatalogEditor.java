package dev.verdigris.discovery.catalog;

import static dev.verdigris.discovery.catalog.CatalogLimit.bytesOf;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.SqlInstance;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.HealthEntry.Change;
import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.Maintenance;
import dev.verdigris.healthprotocol.HealthEntry.Registration;
import dev.verdigris.healthprotocol.OwnerStatus;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Collects one batch of changes to a [MemoryCatalog]. Writing a value that is already stored is
/// not a change. Valid only during [MemoryCatalog#edit].
public final class CatalogEditor {
  /// Stands for the node itself among the IDs of its instances.
  static final String NODE_ITSELF = "";

  private final Map<String, NodeEntry> entries;
  private final Catalog catalog;
  private final CatalogLimit limit;

  /// The IDs of the instances whose views are outdated, by node.
  final Map<NodeEntry, Set<String>> outdated = new LinkedHashMap<>();

  boolean hasOmitted;

  CatalogEditor(Map<String, NodeEntry> entries, Catalog catalog, CatalogLimit limit) {
    this.entries = entries;
    this.catalog = catalog;
    this.limit = limit;
  }

  /// Returns the estimated size of an instance in the heap.
  public static long instanceBytes(@Nullable Service service, List<Check> checks) {
    return bytesOf(service) + checks.stream().mapToLong(CatalogLimit::bytesOf).sum();
  }

  /// Adds or replaces a node. A new node is alive.
  public CatalogEditor putNode(Node node) {
    NodeEntry entry = entry(node.name());
    if (!node.equals(entry.node)) {
      entry.node = node.withName(entry.name); // shares the string that is already stored
      markOutdated(entry, NODE_ITSELF);
    }
    return this;
  }

  /// Removes a node, which hides its instances and checks until it is added again.
  public CatalogEditor removeNode(String name) {
    NodeEntry entry = entries.get(name);
    if (entry != null && entry.node != null) {
      entry.node = null;
      markOutdated(entry, NODE_ITSELF);
    }
    return this;
  }

  /// Sets the verdicts on a node that has been added, and on its instances.
  public CatalogEditor setOwnerStatus(String node, OwnerStatus status) {
    NodeEntry entry = entries.get(node);
    if (entry == null) {
      return this;
    }
    OwnerStatus before = entry.ownerStatus;
    entry.ownerStatus = status;
    for (OwnerStatus each : List.of(before, status)) {
      for (String id : each.exceptions().keySet()) {
        if (before.verdictOf(id) != status.verdictOf(id)) {
          markOutdated(entry, id);
        }
      }
    }
    if (before.liveness() != status.liveness()) {
      markOutdated(entry, NODE_ITSELF);
    }
    return this;
  }

  /// Shows a change that a node has announced, until its rows have caught up. The node must have been
  /// added.
  ///
  /// @param hasWholeOutput whether to show a check's output even if the row has the same status
  public CatalogEditor putAnnounced(String node, Change change, boolean hasWholeOutput) {
    NodeEntry entry = entries.get(node);
    if (entry != null) {
      AnnouncedChanges announced = entry.announced;
      changeInstance(
          entry,
          instanceOf(entry, change),
          () -> {
            switch (change) {
              case CheckResult each ->
                  announced.put(each, hasWholeOutput, entry.checks.get(each.checkId()));
              case Maintenance each ->
                  announced.put(each, entry.checks.get(Check.maintenanceId(each.instance())));
              case Registration each -> announced.put(each, entry.services.get(each.instance()));
            }
          });
    }
    return this;
  }

  /// Returns the changes that a node has announced, and that its rows do not show yet.
  public List<Change> announced(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null ? List.of() : entry.announced.all();
  }

  /// Returns whether [#announced] has a change of this node.
  public boolean hasAnnounced(String node) {
    NodeEntry entry = entries.get(node);
    return entry != null && !entry.announced.isEmpty();
  }

  /// Returns whether an announced change of a node concerns a row that is stored.
  public boolean hasRow(String node, Change change) {
    NodeEntry entry = entries.get(node);
    return entry != null
        && switch (change) {
          case CheckResult each -> entry.checks.containsKey(each.checkId());
          case Maintenance each -> entry.checks.containsKey(Check.maintenanceId(each.instance()));
          case Registration each -> entry.services.containsKey(each.instance());
        };
  }

  /// See [AnnouncedChanges#age].
  public void ageAnnounced(String node) {
    NodeEntry entry = entries.get(node);
    if (entry != null) {
      entry.announced.age();
    }
  }

  /// Discards announced changes of a node, so that only its rows count.
  public CatalogEditor removeAnnounced(String node, Predicate<Change> isRemoved) {
    NodeEntry entry = entries.get(node);
    if (entry != null) {
      entry.announced.all().stream()
          .filter(isRemoved)
          .forEach(each ->
              changeInstance(entry, instanceOf(entry, each), () -> entry.announced.remove(each)));
    }
    return this;
  }

  /// Returns the instance that a change concerns: empty for the node, and null if no row says which.
  private static @Nullable String instanceOf(NodeEntry entry, Change change) {
    return switch (change) {
      case CheckResult each -> {
        Check row = entry.checks.get(each.checkId());
        yield row == null ? null : row.serviceId();
      }
      case Maintenance each -> each.instance();
      case Registration each -> each.instance();
    };
  }

  /// Makes a change that may alter the checks of an instance, or hide it. A row that only confirms an
  /// announcement does not, and so wakes no watcher.
  private void changeInstance(NodeEntry entry, @Nullable String serviceId, Runnable change) {
    if (serviceId == null) {
      change.run();
      return;
    }
    List<Check> before = entry.reportedChecks(serviceId);
    boolean wasObsolete = entry.isObsolete(serviceId);
    change.run();
    if (!before.equals(entry.reportedChecks(serviceId))
        || wasObsolete != entry.isObsolete(serviceId)) {
      markOutdated(entry, serviceId);
    }
  }

  /// Replaces an instance and all its checks, or the checks of the node if the ID is empty. If that
  /// exceeds the memory limit, its whole service is omitted, except for this node's own instances.
  public void replaceInstance(
      String node, String id, @Nullable Service service, List<Check> checks) {
    long before = limit.memory.bytes();
    boolean mayOmit = !id.isEmpty() && !node.equals(catalog.localNode().name());
    if (mayOmit && isOmitted(service)) {
      store(node, id, null, List.of());
      return;
    }
    store(node, id, service, checks);
    if (!mayOmit || limit.memory.bytes() <= before || limit.hasRoom(true)) {
      return;
    }
    if (service == null) {
      store(node, id, null, List.of()); // checks without an instance are hidden anyway
      return;
    }
    ServiceView view = catalog.service(service.name());
    int bit = CatalogLimit.bit(service.name());
    if (!limit.hasRoom(false) || view.isEmpty() || limit.incomplete.get(bit)) {
      limit.omitted.set(bit);
      hasOmitted = true;
      view.instances().forEach(each -> removeIfOmitted(each.node().name(), each.service().id()));
      outdated.forEach((entry, ids) -> ids.forEach(each -> removeIfOmitted(entry.name, each)));
    }
  }

  private boolean isOmitted(@Nullable Service service) {
    return service != null && limit.omitted.get(CatalogLimit.bit(service.name()));
  }

  private void removeIfOmitted(String node, String id) {
    if (!node.equals(catalog.localNode().name()) && isOmitted(servicesOf(node).get(id))) {
      store(node, id, null, List.of());
    }
  }

  /// Does the same as [#replaceInstance], whatever the memory limit.
  public void store(String node, String id, @Nullable Service service, List<Check> checks) {
    var _ = service == null ? removeService(node, id) : putService(node, service);
    for (Check old : checksOf(node, id)) {
      if (checks.stream().noneMatch(each -> each.id().equals(old.id()))) {
        removeCheck(node, old.id());
      }
    }
    checks.forEach(check -> putCheck(node, check));
  }

  public CatalogEditor putService(String node, Service service) {
    NodeEntry entry = entry(node);
    if (!service.equals(entry.services.get(service.id()))) {
      limit.memory.add(bytesOf(service) - bytesOf(entry.putService(service)));
      markOutdated(entry, service.id());
    }
    // Also for an equal row, which may have been deleted and written again.
    if (entry.announced.hides(service)) {
      markOutdated(entry, service.id());
    }
    entry.announced.onRow(service);
    return this;
  }

  /// Adds or replaces the row of a query. The caller counts its memory.
  public CatalogEditor putSqlInstance(String node, SqlInstance row) {
    NodeEntry entry = entry(node);
    String id = row.service().id();
    if (!row.equals(entry.sqlInstances.get(id))) {
      entry.setSqlInstance(id, row);
      markOutdated(entry, id);
    }
    return this;
  }

  /// Removes the row of a query, unless it is that of another query.
  public CatalogEditor removeSqlInstance(String node, String id, String query) {
    NodeEntry entry = entries.get(node);
    SqlInstance row = entry == null ? null : entry.sqlInstances.get(id);
    if (entry != null && row != null && row.query().equals(query)) {
      entry.setSqlInstance(id, null);
      markOutdated(entry, id);
    }
    return this;
  }

  /// Sets whether an instance that has been added is mirrored from Consul.
  public CatalogEditor setMirrored(String node, String id, boolean isMirrored) {
    NodeEntry entry = entries.get(node);
    if (entry != null && entry.services.containsKey(id) && entry.setMirrored(id, isMirrored)) {
      markOutdated(entry, id);
    }
    return this;
  }

  /// Removes an instance, which hides its checks.
  public CatalogEditor removeService(String node, String id) {
    NodeEntry entry = entries.get(node);
    if (entry != null && entry.services.containsKey(id)) {
      limit.memory.add(-bytesOf(entry.removeService(id)));
      markOutdated(entry, id);
    }
    return this;
  }

  public CatalogEditor putCheck(String node, Check given) {
    NodeEntry entry = entry(node);
    Check before = entry.checks.get(given.id());
    Service owner = entry.services.get(given.serviceId());
    Check check = // shares the strings that are already stored
        given.withIds(
            before == null ? given.id() : before.id(),
            owner == null ? given.serviceId() : owner.id());
    if (before != null && !before.serviceId().equals(check.serviceId())) {
      removeCheck(node, check.id());
    }
    if (!check.equals(before)) {
      changeInstance(
          entry,
          check.serviceId(),
          () -> {
            limit.memory.add(bytesOf(check) - bytesOf(entry.putCheck(check)));
            entry.announced.onRow(check);
          });
    }
    return this;
  }

  public CatalogEditor removeCheck(String node, String id) {
    NodeEntry entry = entries.get(node);
    Check removed = entry == null ? null : entry.removeCheck(id);
    if (entry != null && removed != null) {
      limit.memory.add(-bytesOf(removed));
      markOutdated(entry, removed.serviceId());
    }
    return this;
  }

  /// Returns the names of the nodes that this edit has changed, or whose own checks it has.
  public List<String> changedNodes() {
    return outdated.entrySet().stream()
        .filter(each -> each.getValue().contains(NODE_ITSELF))
        .map(each -> each.getKey().name)
        .toList();
  }

  /// Returns the node that is stored under a name.
  public @Nullable Node node(String name) {
    NodeEntry entry = entries.get(name);
    return entry == null ? null : entry.node;
  }

  /// Returns the worst status that the owner has reported for an instance and for its node.
  public Status reportedStatus(String node, String serviceId) {
    NodeEntry entry = entries.get(node);
    return entry == null || entry.isHidden(serviceId)
        ? Status.CRITICAL
        : entry.reportedStatus(serviceId);
  }

  /// Returns whether a check shows an announced result that its row lacks.
  public boolean isAheadOfRow(String node, String checkId) {
    NodeEntry entry = entries.get(node);
    return entry != null && entry.announced.contains(checkId);
  }

  /// Returns the IDs of a node's instances that ask for probes from outside. The result is valid until
  /// the node's instances change.
  public Set<String> remotelyProbed(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null ? Set.of() : Collections.unmodifiableSet(entry.remotelyProbed);
  }

  /// Returns the IDs of a node's instances, including the rows of queries. The result is valid until
  /// they change.
  public Set<String> instanceIdsOf(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null ? Set.of() : entry.instanceIds();
  }

  /// Returns one of [#instanceIdsOf].
  public @Nullable Service serviceOf(String node, String id) {
    NodeEntry entry = entries.get(node);
    return entry == null ? null : entry.service(id);
  }

  /// Returns whether an instance is the row of a query.
  public boolean isFromSql(String node, String id) {
    NodeEntry entry = entries.get(node);
    return entry != null && entry.sqlInstance(id) != null;
  }

  /// Returns the instances that are stored under a node name, by ID, without the rows of queries. The
  /// result is valid until they change.
  public Map<String, Service> servicesOf(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null ? Map.of() : Collections.unmodifiableMap(entry.services);
  }

  /// Returns those of [#servicesOf] that are neither mirrored nor hidden by an announcement.
  public List<Service> registeredServicesOf(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null
        ? List.of()
        : entry.services.values().stream()
            .filter(each -> !entry.mirrored.contains(each.id()) && !entry.announced.hides(each))
            .toList();
  }

  /// Returns the checks that are stored for one instance.
  public List<Check> checksOf(String node, String serviceId) {
    NodeEntry entry = entries.get(node);
    return entry == null ? List.of() : entry.checksOf(serviceId);
  }

  private NodeEntry entry(String name) {
    return entries.computeIfAbsent(name, NodeEntry::new);
  }

  private void markOutdated(NodeEntry entry, String id) {
    outdated.computeIfAbsent(entry, _ -> new HashSet<>()).add(id);
  }
}
