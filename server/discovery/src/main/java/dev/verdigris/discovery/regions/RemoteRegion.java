package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeLiveness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// The catalog of another region, loaded from rows that are not trusted. Not thread-safe.
final class RemoteRegion {
  /// The estimated size of an instance with its own node, without its strings.
  static final int INSTANCE_BYTES = 1500;

  private static final int BYTES_PER_CHAR = 4;

  private final String name;
  private final MemoryCatalog catalog;

  /// Receives a service as it was before a change, and as it is afterwards.
  private final Consumer<ServiceView> onChange;

  private final Map<String, Long> bytesByService = new HashMap<>();
  private long bytes;
  private boolean isComplete;

  RemoteRegion(String name, Consumer<ServiceView> onChange, Consumer<Throwable> onBug) {
    this.name = name;
    this.onChange = onChange;
    catalog = new MemoryCatalog(node("", ""), System::currentTimeMillis, onBug);
    catalog.markReady();
  }

  Catalog catalog() {
    return catalog;
  }

  long bytes() {
    return bytes;
  }

  /// Returns whether all rows were valid and within the limit.
  boolean isComplete() {
    return isComplete;
  }

  /// Reads the rows of some services again. While rows are skipped, it reads all of them, so that
  /// the result does not depend on the order of arrival.
  void load(RegionRows rows, Collection<String> services, long bytesMax) {
    if (!isComplete || !read(rows, services, bytesMax)) {
      loadAll(rows, bytesMax);
    }
  }

  void loadAll(RegionRows rows, long bytesMax) {
    long servicesMax = bytesMax / INSTANCE_BYTES;
    List<String> stored = rows.remoteServices(name, servicesMax + 1);
    var services = new LinkedHashSet<>(stored);
    services.addAll(bytesByService.keySet());
    isComplete = read(rows, services, bytesMax) && stored.size() <= servicesMax;
  }

  /// Removes all instances, which ends the blocking queries on this region.
  void clear() {
    var empty = new HashMap<String, List<ExportedInstance>>();
    catalog.services().forEach(each -> empty.put(each.name(), List.of()));
    replace(empty);
  }

  private boolean read(RegionRows rows, Collection<String> services, long bytesMax) {
    List<String> valid = services.stream().filter(RemoteRegion::isServiceName).toList();
    boolean hasAll = valid.size() == services.size();
    for (String each : valid) {
      bytes -= Objects.requireNonNullElse(bytesByService.remove(each), 0L);
    }
    var next = new HashMap<String, List<ExportedInstance>>();
    for (String each : valid) {
      String json = rows.remoteInstances(name, each);
      var instances = ExportedInstance.decode(each, json);
      long size = instances == null ? 0 : (long) instances.size() * INSTANCE_BYTES;
      size += size == 0 ? 0 : (long) json.length() * BYTES_PER_CHAR;
      if (instances == null || bytes + size > bytesMax) {
        hasAll = false;
        instances = List.of();
      } else if (size > 0) {
        bytesByService.put(each, size);
        bytes += size;
      }
      next.put(each, instances);
    }
    replace(next);
    return hasAll;
  }

  private static boolean isServiceName(String text) {
    return !text.isEmpty()
        && text.length() <= DefinitionLimits.NAME_CHARS_MAX
        && text.equals(text.toLowerCase(Locale.ROOT));
  }

  private void replace(Map<String, List<ExportedInstance>> next) {
    var before = new ArrayList<ServiceView>();
    next.keySet().forEach(each -> before.add(catalog.service(each)));
    catalog.edit(
        edit -> {
          // Removals come first, because an instance may move to another service.
          for (ServiceView service : before) {
            List<ExportedInstance> kept = next.getOrDefault(service.name(), List.of());
            service.instances().forEach(each -> removeUnless(edit, each, kept));
          }
          next.values().forEach(instances -> instances.forEach(each -> put(edit, each)));
        });
    for (ServiceView old : before) {
      ServiceView now = catalog.service(old.name());
      if (!now.instances().equals(old.instances())) {
        onChange.accept(old);
        onChange.accept(now);
      }
    }
  }

  private static void removeUnless(CatalogEditor edit, Instance old, List<ExportedInstance> kept) {
    String node = old.node().name();
    String id = old.service().id();
    if (kept.stream()
        .noneMatch(each -> each.node().equals(node) && each.service().id().equals(id))) {
      edit.removeService(node, id).removeCheck(node, "service:" + id);
      if (edit.servicesOf(node).isEmpty()) {
        edit.removeNode(node);
      }
    }
  }

  private void put(CatalogEditor edit, ExportedInstance instance) {
    String node = instance.node();
    String id = instance.service().id();
    edit.putNode(node(node, instance.nodeAddress()))
        .setLiveness(node, NodeLiveness.EXTERNAL)
        .putService(node, instance.service())
        .putCheck(node, Check.of("service:" + id, id, instance.status()));
  }

  private Node node(String node, String address) {
    return new Node(node, Node.idOf(node), address, name, Map.of(), Map.of());
  }
}
