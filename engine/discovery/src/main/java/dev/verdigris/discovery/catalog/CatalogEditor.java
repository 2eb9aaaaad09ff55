package dev.verdigris.discovery.catalog;

import static dev.verdigris.discovery.catalog.CatalogLimit.bytesOf;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.health.HealthEntry.CheckResult;
import dev.verdigris.health.OwnerStatus;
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

  /// Adds or replaces a node. A new node is alive.
  public CatalogEditor putNode(Node node) {
    NodeEntry entry = entry(node.name());
    if (!node.equals(entry.node)) {
      entry.node = node;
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

  /// Sets the liveness of a node that has been added.
  public CatalogEditor setLiveness(String node, NodeLiveness liveness) {
    NodeEntry entry = entries.get(node);
    if (entry != null && entry.liveness != liveness) {
      entry.liveness = liveness;
      markOutdated(entry, NODE_ITSELF);
    }
    return this;
  }

  /// Sets the verdicts on a node that has been added, and the liveness that follows from them.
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
    return setLiveness(
        node,
        switch (status.agent()) {
          case UP -> NodeLiveness.ALIVE;
          case UNREACHABLE -> NodeLiveness.UNREACHABLE;
          case DOWN ->
              status.exceptions().containsValue(OwnerStatus.Verdict.UNSUPERVISED)
                  ? NodeLiveness.UNSUPERVISED
                  : NodeLiveness.FAILED;
        });
  }

  /// Shows an announced result of a node that has been added, until the check's row has caught up.
  ///
  /// @param hasWholeOutput whether to show the output even if the row has the same status
  public CatalogEditor putResult(String node, CheckResult result, boolean hasWholeOutput) {
    NodeEntry entry = entries.get(node);
    if (entry == null) {
      return this;
    }
    Check row = entry.checks.get(result.checkId());
    String serviceId = row != null ? row.serviceId() : AnnouncedResults.instanceOf(result);
    Runnable put = () -> entry.results.put(result, hasWholeOutput, row);
    if (serviceId == null) {
      put.run();
    } else {
      changeChecks(entry, serviceId, put);
    }
    return this;
  }

  /// Discards the announced results of checks that have no row, except for those in `current`.
  public CatalogEditor pruneResults(String node, Set<String> current) {
    NodeEntry entry = entries.get(node);
    if (entry != null) {
      removeResults(entry, id -> !current.contains(id) && !entry.checks.containsKey(id));
    }
    return this;
  }

  /// Discards all announced results of a node.
  public CatalogEditor clearResults(String node) {
    NodeEntry entry = entries.get(node);
    if (entry != null) {
      removeResults(entry, _ -> true);
    }
    return this;
  }

  /// Discards the deregistrations that a node has announced, because it has restarted and would not
  /// withdraw them.
  public CatalogEditor clearDeregistrations(String node) {
    NodeEntry entry = entries.get(node);
    if (entry != null) {
      removeResults(entry, id -> id.startsWith(Check.DEREGISTRATION_PREFIX));
    }
    return this;
  }

  private void removeResults(NodeEntry entry, Predicate<String> isRemoved) {
    for (CheckResult each : entry.results.removeIf(isRemoved)) {
      Check row = entry.checks.get(each.checkId());
      String serviceId = row != null ? row.serviceId() : AnnouncedResults.instanceOf(each);
      if (serviceId != null) {
        markOutdated(entry, serviceId);
      }
    }
  }

  /// Makes a change that may alter the checks of an instance. A row that only confirms an
  /// announcement does not, and so wakes no watcher.
  private void changeChecks(NodeEntry entry, String serviceId, Runnable change) {
    List<Check> before = entry.reportedChecks(serviceId);
    boolean wasDeregistered = entry.results.isDeregistered(serviceId);
    change.run();
    if (!before.equals(entry.reportedChecks(serviceId))
        || wasDeregistered != entry.results.isDeregistered(serviceId)) {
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
    long bytes = limit.memory.bytes();
    if (!mayOmit || bytes <= before || limit.memory.availableBytes() > bytes / 9) {
      return;
    }
    if (service == null) {
      store(node, id, null, List.of()); // checks without an instance are hidden anyway
      return;
    }
    // The last tenth is reserved for changes to the services that are being served.
    ServiceView view = catalog.service(service.name());
    int bit = CatalogLimit.bit(service.name());
    if (limit.memory.availableBytes() < 0 || view.isEmpty() || limit.incomplete.get(bit)) {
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

  private void store(String node, String id, @Nullable Service service, List<Check> checks) {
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
      limit.memory.add(bytesOf(service) - bytesOf(entry.services.put(service.id(), service)));
      entry.remotelyProbed.remove(service.id());
      if ("true".equals(service.meta().get(Service.PROBE_REMOTELY_KEY))) {
        entry.remotelyProbed.add(service.id());
      }
      markOutdated(entry, service.id());
    }
    return this;
  }

  /// Removes an instance, which hides its checks.
  public CatalogEditor removeService(String node, String id) {
    NodeEntry entry = entries.get(node);
    if (entry != null && entry.services.containsKey(id)) {
      limit.memory.add(-bytesOf(entry.services.remove(id)));
      entry.remotelyProbed.remove(id);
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
      changeChecks(
          entry,
          check.serviceId(),
          () -> {
            Check replaced = entry.checks.put(check.id(), check);
            limit.memory.add(bytesOf(check) - bytesOf(replaced));
            if (replaced != null) {
              entry.unlink(replaced);
            }
            entry.link(check);
            entry.results.onRow(check);
          });
    }
    return this;
  }

  public CatalogEditor removeCheck(String node, String id) {
    NodeEntry entry = entries.get(node);
    Check removed = entry == null ? null : entry.checks.remove(id);
    if (entry != null && removed != null) {
      limit.memory.add(-bytesOf(removed));
      entry.unlink(removed);
      markOutdated(entry, removed.serviceId());
    }
    return this;
  }

  /// Returns the node that is stored under a name.
  public @Nullable Node node(String name) {
    NodeEntry entry = entries.get(name);
    return entry == null ? null : entry.node;
  }

  /// Returns the worst status that the owner has reported for an instance and for its node.
  public Status reportedStatus(String node, String serviceId) {
    NodeEntry entry = entries.get(node);
    return entry == null ? Status.CRITICAL : entry.reportedStatus(serviceId);
  }

  /// Returns whether a check shows an announced result that its row lacks.
  public boolean isAheadOfRow(String node, String checkId) {
    NodeEntry entry = entries.get(node);
    return entry != null && entry.results.contains(checkId);
  }

  /// Returns a live view of the IDs of a node's instances that ask for probes from outside.
  public Set<String> remotelyProbed(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null ? Set.of() : Collections.unmodifiableSet(entry.remotelyProbed);
  }

  /// Returns a live view of the instances that are stored under a node name, by ID.
  public Map<String, Service> servicesOf(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null ? Map.of() : Collections.unmodifiableMap(entry.services);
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
