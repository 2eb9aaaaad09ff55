package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.discovery.model.Service;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

  public CatalogEditor putService(String node, Service service) {
    NodeEntry entry = entry(node);
    if (!service.equals(entry.services.get(service.id()))) {
      entry.services.put(service.id(), service);
      markOutdated(entry, service.id());
    }
    return this;
  }

  /// Removes an instance, which hides its checks.
  public CatalogEditor removeService(String node, String id) {
    NodeEntry entry = entries.get(node);
    if (entry != null && entry.services.remove(id) != null) {
      markOutdated(entry, id);
    }
    return this;
  }

  public CatalogEditor putCheck(String node, Check check) {
    NodeEntry entry = entry(node);
    if (!check.equals(entry.checks.get(check.id()))) {
      removeCheck(node, check.id());
      entry.checks.put(check.id(), check);
      entry.link(check);
      markOutdated(entry, check.serviceId());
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

  /// Returns the names under which anything is stored, including hidden instances and checks.
  public List<String> nodeNames() {
    return List.copyOf(entries.keySet());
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
