package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CheckRow;
import dev.verdigris.discovery.tables.NodeRow;
import dev.verdigris.discovery.tables.ServiceRow;
import dev.verdigris.model.ActorId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Copies rows from one snapshot into one edit of the catalog.
///
/// An instance is always read together with all its checks. The changes of one transaction arrive
/// table by table, and an instance that appeared without its checks would be passing.
final class RowImporter {
  private final CatalogRows rows;
  private final CatalogEditor catalog;
  private final Map<String, ActorId> owners;
  private final boolean hasImportedTables;
  private final String localDatacenter;
  private final Consumer<ActorId> onOwnerGone;

  /// @param owners the owner of each node that has one, which this class keeps up to date
  /// @param onOwnerGone receives each actor that no longer owns its node
  RowImporter(
      CatalogRows rows,
      CatalogEditor catalog,
      Map<String, ActorId> owners,
      boolean hasImportedTables,
      String localDatacenter,
      Consumer<ActorId> onOwnerGone) {
    this.onOwnerGone = onOwnerGone;
    this.rows = rows;
    this.catalog = catalog;
    this.owners = owners;
    this.hasImportedTables = hasImportedTables;
    this.localDatacenter = localDatacenter;
  }

  void loadAll() {
    var names = new HashSet<>(catalog.nodeNames());
    rows.nodes().forEach(row -> names.add(row.node().name()));
    if (hasImportedTables) {
      names.addAll(rows.importedNodes());
    }
    names.forEach(this::loadNode);
  }

  /// @return whether the row of a node may have changed
  boolean load(Collection<CatalogKey> keys, Set<String> importedNodes) {
    var wholeNodes = new HashSet<>(importedNodes);
    var instancesByNode = new HashMap<String, Set<String>>();
    for (CatalogKey key : keys) {
      Set<String> ids = instancesByNode.computeIfAbsent(key.node(), _ -> new HashSet<>());
      switch (key.kind()) {
        case NODE -> wholeNodes.add(key.node());
        case SERVICE -> ids.add(key.id());
        case CHECK -> {
          Check before = catalog.checksOf(key.node()).get(key.id());
          CheckRow after = rows.check(key.node(), key.id());
          if (before != null) {
            ids.add(before.serviceId());
          }
          if (after != null) {
            ids.add(after.check().serviceId());
          }
        }
      }
    }
    instancesByNode.forEach(
        (node, ids) -> {
          // Imported checks have no index by instance, and a node's checks affect all its
          // instances.
          if (ids.contains("") || (hasImportedTables && rows.isImportedNode(node))) {
            wholeNodes.add(node);
          } else if (!wholeNodes.contains(node)) {
            ids.forEach(id -> loadInstance(node, id));
          }
        });
    wholeNodes.forEach(this::loadNode);
    return !wholeNodes.isEmpty();
  }

  private void loadInstance(String node, String id) {
    ServiceRow row = rows.service(node, id);
    if (row != null && isValid(row) && rows.deregistration(node, id) == null) {
      catalog.putService(node, row.service());
    } else {
      catalog.removeService(node, id);
    }
    var present = new HashSet<String>();
    for (CheckRow each : rows.checksOf(node, id)) {
      present.add(each.check().id());
      catalog.putCheck(node, each.check());
    }
    for (Check each : catalog.checksOf(node, id)) {
      if (!present.contains(each.id())) {
        catalog.removeCheck(node, each.id());
      }
    }
  }

  private void loadNode(String name) {
    NodeRow row = rows.node(name);
    var services = new HashMap<String, Service>();
    var checks = new HashMap<String, Check>();
    if (row != null) {
      rows.services(name).stream()
          .filter(RowImporter::isValid)
          .forEach(each -> services.put(each.service().id(), each.service()));
      rows.deregistrations(name).forEach(services::remove);
      rows.checks(name).forEach(each -> checks.put(each.check().id(), each.check()));
    }
    if (hasImportedTables) {
      addImported(name, services, checks);
    }
    if (row != null) {
      catalog.putNode(row.node());
    } else if (services.isEmpty() && checks.isEmpty()) {
      catalog.removeNode(name);
    } else {
      // Consul sync does not store the address of a host, so clients must resolve its name.
      catalog.putNode(new Node(name, Node.idOf(name), name, localDatacenter, Map.of(), Map.of()));
    }
    ActorId owner = row == null ? null : row.owner();
    ActorId previous = owner == null ? owners.remove(name) : owners.put(name, owner);
    if (previous != null && !previous.equals(owner)) {
      onOwnerGone.accept(previous);
    }
    if (owner == null) {
      catalog.setLiveness(name, NodeLiveness.EXTERNAL);
    }
    for (String id : List.copyOf(catalog.servicesOf(name).keySet())) {
      if (!services.containsKey(id)) {
        catalog.removeService(name, id);
      }
    }
    for (String id : List.copyOf(catalog.checksOf(name).keySet())) {
      if (!checks.containsKey(id)) {
        catalog.removeCheck(name, id);
      }
    }
    services.values().forEach(service -> catalog.putService(name, service));
    checks.values().forEach(check -> catalog.putCheck(name, check));
  }

  /// Adds the rows of Consul sync, except for instances that are also registered with Verdigris.
  private void addImported(String node, Map<String, Service> services, Map<String, Check> checks) {
    for (CheckRow each : rows.importedChecks(node)) {
      if (!services.containsKey(each.check().serviceId())) {
        checks.putIfAbsent(each.check().id(), each.check());
      }
    }
    for (ServiceRow each : rows.importedServices(node)) {
      if (isValid(each)) {
        services.putIfAbsent(each.service().id(), each.service());
      }
    }
  }

  private static boolean isValid(ServiceRow row) {
    return !row.service().id().isEmpty() && !row.service().name().isEmpty();
  }
}
