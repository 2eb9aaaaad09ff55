package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.definition.SharedChecks;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CheckRow;
import dev.verdigris.discovery.tables.NodeRow;
import dev.verdigris.discovery.tables.Origin;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads rows from one snapshot, and turns them into edits of the catalog. Applying an edit reads no
/// row, so a slow disk never holds the catalog's lock.
///
/// An instance is always read together with all its checks. The changes of one transaction arrive
/// table by table, and an instance that appeared without its checks would be passing.
final class RowImporter {
  /// Edits are applied in parts of about this many instances, which bounds their memory and gives
  /// health changes their turn.
  private static final int BATCH_INSTANCES = 500;

  /// The same for the text of the instances, which may be long.
  private static final long BATCH_BYTES = 4 << 20;

  /// A larger node is read instance by instance, which is slower.
  private static final int NODE_INSTANCES_MAX = 2_000;

  private final CatalogRows rows;
  private final MemoryCatalog catalog;
  private final HealthTracker health;
  private final Map<String, ActorId> owners;
  private final KeptNodes kept;
  private final LateDeregistrations late;
  private final boolean hasImportedTables;
  private final List<Consumer<CatalogEditor>> edits = new ArrayList<>();
  private final Set<String> editedNodes = new HashSet<>();
  private long editedBytes;

  /// @param owners the owner of each node that has one, which this class keeps up to date
  RowImporter(
      CatalogRows rows,
      MemoryCatalog catalog,
      HealthTracker health,
      Map<String, ActorId> owners,
      KeptNodes kept,
      LateDeregistrations late,
      boolean hasImportedTables) {
    this.kept = kept;
    this.late = late;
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
    names.removeIf(this::isKept);
    catalog.reload(() -> {
      names.forEach(this::loadNode);
      applyEdits();
    });
  }

  void load(Collection<CatalogKey> keys, Set<String> importedNodes) {
    var wholeNodes = new HashSet<>(importedNodes);
    var instancesByNode = new HashMap<String, Set<String>>();
    keys.stream()
        .filter(key -> key.kind() == CatalogKey.Kind.NODE)
        .forEach(key -> wholeNodes.add(key.node()));
    for (CatalogKey key : keys) {
      Set<String> ids = instancesByNode.computeIfAbsent(key.node(), _ -> new HashSet<>());
      if (key.kind() == CatalogKey.Kind.SERVICE) {
        ids.add(key.id());
      } else if (!wholeNodes.contains(key.node())) {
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
    var touched = new HashSet<>(wholeNodes);
    touched.addAll(instancesByNode.keySet());
    for (String node : touched) {
      boolean wasKept = kept.contains(node);
      if (isKept(node)) {
        wholeNodes.remove(node);
        instancesByNode.remove(node);
      } else if (wasKept) {
        wholeNodes.add(node);
      }
    }
    instancesByNode.forEach((node, ids) -> {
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

  private boolean isKept(String name) {
    return kept.update(name, owners.get(name), rows);
  }

  private void applyEdits() {
    health.editCatalog(editedNodes, editor -> edits.forEach(edit -> edit.accept(editor)));
    edits.clear();
    editedBytes = 0;
    editedNodes.clear();
  }

  private void loadInstance(String node, String id) {
    ServiceRow row = rows.service(node, id);
    Service service =
        row != null && isValid(row) && !isHidden(node, row.service()) ? row.service() : null;
    replace(node, id, service, rows.checksOf(node, id), false);
    applyFullBatch();
  }

  private boolean isHidden(String node, Service service) {
    return rows.isDeregistrationOf(node, service) && !late.defer(node, service.id(), rows);
  }

  private void replace(
      String node,
      String id,
      @Nullable Service service,
      List<CheckRow> checkRows,
      boolean isMirrored) {
    List<Check> checks = checkRows.stream().map(row -> withPeerProbe(row, service)).toList();
    editedNodes.add(node);
    editedBytes += CatalogEditor.instanceBytes(service, checks);
    edits.add(editor -> {
      editor.replaceInstance(node, id, service, checks);
      editor.setMirrored(node, id, isMirrored);
    });
  }

  private static Check withPeerProbe(CheckRow row, @Nullable Service service) {
    return service == null || row.origin() == Origin.EXTERNAL
        ? row.check()
        : row.check().withPeerProbe(SharedChecks.compact(row.definition(), service));
  }

  private void applyFullBatch() {
    if (edits.size() >= BATCH_INSTANCES || editedBytes >= BATCH_BYTES) {
      applyEdits();
    }
  }

  private void loadNode(String name) {
    NodeRow row = rows.node(name);
    boolean isImported = hasImportedTables && rows.isImportedNode(name);
    Set<String> ids = catalog.storedInstanceIds(name);
    List<String> rowIds = rows.serviceIds(name);
    if (row != null
        && !isImported
        && (rowIds.size() > NODE_INSTANCES_MAX || rows.textBytes(name) > BATCH_BYTES)) {
      // Stored instances go first, so that a new owner does not revive those of the previous one.
      ids.add("");
      ids.forEach(id -> loadInstance(name, id));
      putNode(name, row, false);
      rowIds.stream().filter(id -> !ids.contains(id)).forEach(id -> loadInstance(name, id));
    } else {
      loadAtOnce(name, row != null, ids);
      putNode(name, row, isImported);
      applyFullBatch();
    }
  }

  private void putNode(String name, @Nullable NodeRow row, boolean isImported) {
    ActorId owner = row == null ? null : row.owner();
    owners.compute(name, (_, _) -> owner);
    editedNodes.add(name);
    edits.add(editor -> {
      if (row != null) {
        editor.putNode(row.node());
      } else if (isImported) {
        // Consul sync does not store the address of a host, so clients must resolve its name.
        String datacenter = catalog.localNode().datacenter();
        editor.putNode(new Node(name, Node.idOf(name), name, datacenter, Map.of(), Map.of()));
      } else {
        editor.removeNode(name);
      }
      health.setOwner(name, owner);
    });
  }

  private void loadAtOnce(String name, boolean hasRow, Set<String> ids) {
    var services = new HashMap<String, Service>();
    var checks = new HashMap<String, CheckRow>();
    if (hasRow) {
      rows.services(name).stream()
          .filter(RowImporter::isValid)
          .forEach(each -> services.put(each.service().id(), each.service()));
      for (String id : rows.deregistrations(name)) {
        services.computeIfPresent(id, (_, each) -> isHidden(name, each) ? null : each);
      }
      rows.checks(name).forEach(each -> checks.put(each.check().id(), each));
    }
    Set<String> registered = Set.copyOf(services.keySet());
    if (hasImportedTables) {
      addImported(name, services, checks);
    }
    Map<String, List<CheckRow>> checksById =
        checks.values().stream().collect(Collectors.groupingBy(each -> each.check().serviceId()));
    ids.addAll(services.keySet());
    ids.addAll(checksById.keySet());
    ids.forEach(id ->
        replace(
            name,
            id,
            services.get(id),
            checksById.getOrDefault(id, List.of()),
            !registered.contains(id)));
  }

  /// Adds the rows of Consul sync, except for instances that are also registered with Verdigris.
  private void addImported(
      String node, Map<String, Service> services, Map<String, CheckRow> checks) {
    for (CheckRow each : rows.importedChecks(node)) {
      if (!services.containsKey(each.check().serviceId())) {
        checks.putIfAbsent(each.check().id(), each);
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
