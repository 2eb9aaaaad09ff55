package dev.verdigris.discovery.federation;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.healthprotocol.OwnerStatus;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Turns the imported instances of a region into a catalog. Not thread-safe.
final class RegionCatalog {
  /// Whether the region's changes arrive.
  enum Contact {
    CURRENT,
    /// It has been silent for a short time, so its healthy instances are a last resort.
    LAST_KNOWN,
    /// It has been silent for longer, so all its instances are critical.
    LOST
  }

  /// @param isDetailed whether the instance has all fields and checks of its node
  record Entry(ExportedInstance instance, boolean isDetailed) {}

  final MemoryCatalog catalog;

  /// The entries by service and key.
  private final Map<String, Map<String, Entry>> byService = new HashMap<>();

  /// The entries by node, and by their service and ID, in the order of their last change.
  private final Map<String, SequencedMap<List<String>, Entry>> byNode = new HashMap<>();

  private Contact contact = Contact.CURRENT;

  RegionCatalog(String name, Importer.Host host) {
    var self = new Node("", "", "", name, Map.of(), Map.of());
    catalog = new MemoryCatalog(self, host::unixMillis, host::onBug);
    catalog.markReady();
  }

  /// @return whether the contact has changed
  boolean setContact(Contact next) {
    if (next == contact) {
      return false;
    }
    contact = next;
    catalog.edit(edit -> byNode.keySet().forEach(node -> rebuild(edit, node)));
    catalog.touchAll();
    return true;
  }

  /// Replaces the entries of some services, and returns those that have changed.
  Set<String> replace(Map<String, Map<String, Entry>> next) {
    var changed = new TreeSet<String>();
    var nodes = new TreeSet<String>();
    next.forEach((service, entries) -> {
      Map<String, Entry> old = byService.getOrDefault(service, Map.of());
      byService.compute(service, (_, _) -> entries.isEmpty() ? null : entries);
      for (Entry each : Stream.concat(old.values().stream(), entries.values().stream()).toList()) {
        Entry after = entries.get(each.instance.key());
        if (!Objects.equals(old.get(each.instance.key()), after)) {
          String node = each.instance.node().name();
          var onNode = byNode.computeIfAbsent(node, _ -> new LinkedHashMap<>());
          List<String> id = List.of(service, each.instance.service().id());
          var _ = after == null ? onNode.remove(id) : onNode.putLast(id, after);
          nodes.add(node);
          changed.add(service);
        }
      }
    });
    catalog.edit(edit -> nodes.forEach(node -> rebuild(edit, node)));
    nodes.forEach(node -> byNode.computeIfPresent(node, (_, all) -> all.isEmpty() ? null : all));
    return changed;
  }

  /// Every row describes its node too. The latest of the detailed ones counts.
  private void rebuild(CatalogEditor edit, String node) {
    Entry latest = null;
    var instances = new LinkedHashMap<String, ExportedInstance>();
    for (Entry each : Objects.requireNonNull(byNode.get(node)).values()) {
      latest = latest == null || each.isDetailed || !latest.isDetailed ? each : latest;
      instances.put(each.instance.service().id(), each.instance);
    }
    instances.remove(Detail.NO_SERVICE.id());
    for (String id : List.copyOf(edit.servicesOf(node).keySet())) {
      if (!instances.containsKey(id)) {
        edit.store(node, id, null, List.of());
      }
    }
    if (latest == null) {
      edit.store(node, "", null, List.of());
      edit.removeNode(node);
      return;
    }
    List<Check> own = checksOf(latest.instance, "");
    edit.putNode(latest.instance.node()).store(node, "", null, own);
    var lastKnown = new HashMap<String, OwnerStatus.Verdict>();
    instances.forEach((id, each) -> {
      edit.store(node, id, each.service(), checksOf(each, id));
      lastKnown.put(id, OwnerStatus.Verdict.LAST_KNOWN);
    });
    // Any other liveness would replace the exported serfHealth, which may be critical.
    boolean hasFailed = own.stream().anyMatch(each -> each.status() == Status.CRITICAL);
    if (contact == Contact.CURRENT || hasFailed) {
      edit.setOwnerStatus(node, OwnerStatus.EXTERNAL);
    } else if (contact == Contact.LAST_KNOWN) {
      edit.setOwnerStatus(node, new OwnerStatus(NodeLiveness.UNREACHABLE, lastKnown));
    } else {
      edit.setOwnerStatus(node, OwnerStatus.FAILED);
    }
  }

  private static List<Check> checksOf(ExportedInstance instance, String serviceId) {
    return instance.checks().stream().filter(each -> each.serviceId().equals(serviceId)).toList();
  }
}
