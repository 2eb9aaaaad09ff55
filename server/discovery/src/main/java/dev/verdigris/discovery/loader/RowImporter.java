package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.health.HealthTracker;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CheckRow;
import dev.verdigris.discovery.tables.NodeRow;
import dev.verdigris.discovery.tables.ServiceRow;
import dev.verdigris.model.ActorId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Reads rows from one snapshot, and turns them into edits of the catalog. Applying an edit reads no
/// row, so a slow disk never holds the catalog's lock.
///
/// An instance is always read together with all its checks. The changes of one transaction arrive
/// table by table, and an instance that appeared without its checks would be passing.
final class RowImporter {
  /// The first load is applied in parts of about this many instances, between which health changes
  /// get their turn.
  private static final int BATCH_INSTANCES = 2_000;

  private final CatalogRows rows;
  private final MemoryCatalog catalog;
  private final HealthTracker health;
  private final Map<String, ActorId> owners;
  private final boolean hasImportedTables;
  private final List<Consumer<CatalogEditor>> edits = new ArrayList<>();
  private final Set<String> editedNodes = new HashSet<>();

  /// @param owners the owner of each node that has one, which this class keeps up to date
  RowImporter(
      CatalogRows rows,
      MemoryCatalog catalog,
      HealthTracker health,
      Map<String, ActorId> owners,
      boolean hasImportedTables) {
    this.rows = rows;
    this.catalog = catalog;
    this.health = health;
    this.owners = owners;
    this.hasImportedTables = hasImportedTables;
  }

  void loadAll() {
    var names = new HashSet<>(catalog.storedNodeNames());
    rows.nodes().forEach(row -> names.add(row.node().name()));
    if (hasImportedTables) {
      names.addAll(rows.importedNodes());
    }
    int instances = 0;
    for (String name : names) {
      instances += loadNode(name);
      if (instances >= BATCH_INSTANCES) {
        instances = 0;
        applyEdits();
      }
    }
    applyEdits();
  }

  void load(Collection<CatalogKey> keys, Set<String> importedNodes) {
    var wholeNodes = new HashSet<>(importedNodes);
    var instancesByNode = new HashMap<String, Set<String>>();
    for (CatalogKey key : keys) {
      Set<String> ids = instancesByNode.computeIfAbsent(key.node(), _ -> new HashSet<>());
      switch (key.kind()) {
        case NODE -> wholeNodes.add(key.node());
        case SERVICE -> ids.add(key.id());
        case CHECK -> {
          Check before = catalog.storedCheck(key.node(), key.id());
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
    applyEdits();
  }

  private void applyEdits() {
    health.editCatalog(editedNodes, editor -> edits.forEach(edit -> edit.accept(editor)));
    edits.clear();
    editedNodes.clear();
  }

  private void loadInstance(String node, String id) {
    ServiceRow row = rows.service(node, id);
    Service service =
        row != null && isValid(row) && !rows.isDeregistrationOf(node, row.service())
            ? row.service()
            : null;
    var checks = new HashMap<String, Check>();
    rows.checksOf(node, id).forEach(each -> checks.put(each.check().id(), each.check()));
    editedNodes.add(node);
    edits.add(
        editor -> {
          if (service != null) {
            editor.putService(node, service);
          } else {
            editor.removeService(node, id);
          }
          replaceChecks(editor, node, editor.checksOf(node, id), checks);
        });
  }

  /// @return the number of the node's instances
  private int loadNode(String name) {
    NodeRow row = rows.node(name);
    var services = new HashMap<String, Service>();
    var checks = new HashMap<String, Check>();
    if (row != null) {
      rows.services(name).stream()
          .filter(RowImporter::isValid)
          .forEach(each -> services.put(each.service().id(), each.service()));
      for (String id : rows.deregistrations(name)) {
        services.computeIfPresent(
            id, (_, each) -> rows.isDeregistrationOf(name, each) ? null : each);
      }
      rows.checks(name).forEach(each -> checks.put(each.check().id(), each.check()));
    }
    if (hasImportedTables) {
      addImported(name, services, checks);
    }
    ActorId owner = row == null ? null : row.owner();
    owners.compute(name, (_, _) -> owner);
    editedNodes.add(name);
    edits.add(
        editor -> {
          if (row != null) {
            editor.putNode(row.node());
          } else if (services.isEmpty() && checks.isEmpty()) {
            editor.removeNode(name);
          } else {
            // Consul sync does not store the address of a host, so clients must resolve its name.
            String datacenter = catalog.localNode().datacenter();
            editor.putNode(new Node(name, Node.idOf(name), name, datacenter, Map.of(), Map.of()));
          }
          for (String id : List.copyOf(editor.servicesOf(name).keySet())) {
            if (!services.containsKey(id)) {
              editor.removeService(name, id);
            }
          }
          services.values().forEach(service -> editor.putService(name, service));
          replaceChecks(editor, name, editor.checksOf(name).values(), checks);
          health.setOwner(name, owner);
        });
    return services.size();
  }

  private static void replaceChecks(
      CatalogEditor editor, String node, Collection<Check> before, Map<String, Check> after) {
    for (Check each : List.copyOf(before)) {
      if (!after.containsKey(each.id())) {
        editor.removeCheck(node, each.id());
      }
    }
    after.values().forEach(check -> editor.putCheck(node, check));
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
