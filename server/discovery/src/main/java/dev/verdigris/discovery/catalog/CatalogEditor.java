package dev.verdigris.discovery.catalog;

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

  /// The IDs of the instances whose views are outdated, by node.
  final Map<NodeEntry, Set<String>> outdated = new LinkedHashMap<>();

  CatalogEditor(Map<String, NodeEntry> entries) {
    this.entries = entries;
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

  public CatalogEditor putService(String node, Service service) {
    NodeEntry entry = entry(node);
    if (!service.equals(entry.services.get(service.id()))) {
      entry.services.put(service.id(), service);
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
    if (entry != null && entry.services.remove(id) != null) {
      entry.remotelyProbed.remove(id);
      markOutdated(entry, id);
    }
    return this;
  }

  public CatalogEditor putCheck(String node, Check check) {
    NodeEntry entry = entry(node);
    Check before = entry.checks.get(check.id());
    if (before != null && !before.serviceId().equals(check.serviceId())) {
      removeCheck(node, check.id());
    }
    if (!check.equals(before)) {
      changeChecks(
          entry,
          check.serviceId(),
          () -> {
            Check replaced = entry.checks.put(check.id(), check);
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

  /// Returns a live view of the checks that are stored under a node name, by ID.
  public Map<String, Check> checksOf(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null ? Map.of() : Collections.unmodifiableMap(entry.checks);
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
