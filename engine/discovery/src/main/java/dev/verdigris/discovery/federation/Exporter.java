package dev.verdigris.discovery.federation;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Coverage;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which of a gateway's exported rows must be written. Not thread-safe.
public final class Exporter {
  /// The service of the row that tells the bridges that an export is complete.
  private static final String MARKER = "";

  /// The rows to write in one transaction.
  ///
  /// @param summaries [Summary#ABSENT] deletes a row
  /// @param details by service and item; null deletes a row
  public record Changes(
      Map<String, Summary> summaries, Map<String, Map<String, @Nullable Detail>> details) {
    public boolean isEmpty() {
      return summaries.isEmpty() && details.isEmpty();
    }
  }

  private final Catalog catalog;
  private final String datacenter;
  private final ExportSelection selection;

  /// The index at which each service was last exported.
  private final Map<String, Long> indexes = new HashMap<>();

  /// The rows of the wanted services' instances, which are replaced when they change.
  private final Map<String, IdentityHashMap<Instance, Optional<Detail>>> encoded = new HashMap<>();

  private Set<String> wanted = Set.of();
  private Map<String, Set<String>> interests = Map.of();
  private List<NodeView> nodes = List.of();
  private boolean isFirst = true;

  public Exporter(Catalog catalog, ExportSelection selection) {
    this.catalog = catalog;
    this.datacenter = catalog.localNode().datacenter();
    this.selection = selection;
  }

  /// Returns what differs between the catalog and the stored rows. If the caller cannot write it,
  /// it must replace this exporter.
  ///
  /// @param touched the services whose exported rows were written since the last call, by any client
  /// @param hasDemandChanged whether [RegionStore#wanted] or [RegionStore#interests] may have
  public Changes update(RegionStore store, Set<String> touched, boolean hasDemandChanged) {
    var outdated = new TreeSet<>(touched);
    if (isFirst) {
      outdated.addAll(store.exportedServices());
      outdated.add(MARKER);
    }
    if (isFirst || hasDemandChanged) {
      readDemand(store, outdated);
    }
    isFirst = false;
    var gone = new HashSet<>(indexes.keySet());
    for (ServiceView each : catalog.services()) {
      String name = each.name().toLowerCase(Locale.ROOT);
      gone.remove(name);
      if (selection.exports(name)
          && !Objects.equals(indexes.put(name, each.index()), each.index())) {
        outdated.add(name);
      }
    }
    indexes.keySet().removeAll(gone);
    outdated.addAll(gone);
    List<NodeView> offered =
        isWanted(Coverage.EVERYTHING) && selection.services().contains("*")
            ? catalog.nodes()
            : List.of();
    if (!offered.equals(nodes)) {
      nodes = offered;
      outdated.add(Coverage.EVERYTHING);
    }
    var changes = new Changes(new TreeMap<>(), new TreeMap<>());
    outdated.forEach(service -> compare(store, service, changes));
    return changes;
  }

  private void readDemand(RegionStore store, Set<String> outdated) {
    Set<String> before = wanted;
    wanted = store.wanted(datacenter);
    List<String> switched =
        Stream.concat(before.stream(), wanted.stream())
            .filter(each -> before.contains(each) != wanted.contains(each))
            .toList();
    outdated.addAll(switched);
    if (switched.contains(Coverage.EVERYTHING)) {
      outdated.addAll(indexes.keySet());
    }
    Map<String, Set<String>> next = store.interests();
    if (!next.equals(interests)) {
      Stream.concat(interests.keySet().stream(), next.keySet().stream())
          .forEach(region -> outdated.add(RegionStore.WANT + region));
      interests = next;
    }
  }

  private boolean isWanted(String service) {
    return wanted.contains(service) || wanted.contains(Coverage.EVERYTHING);
  }

  private void compare(RegionStore store, String service, Changes changes) {
    Summary summary = Summary.ABSENT;
    var details = new TreeMap<String, @Nullable Detail>();
    IdentityHashMap<Instance, Optional<Detail>> known = encoded.remove(service);
    if (service.startsWith(RegionStore.WANT)) {
      interests
          .getOrDefault(service.substring(RegionStore.WANT.length()), Set.of())
          .forEach(each -> details.put(each, new Detail("", "")));
    } else if (service.equals(MARKER)) {
      summary = new Summary("[]", "{}");
      for (NodeView each : nodes) {
        if (isLocal(each.node())) {
          details.put(
              Detail.key(each.name(), ""),
              Detail.of(each.node(), Detail.NO_SERVICE, each.checks()));
        }
      }
      count(service, details);
    } else if (indexes.containsKey(service)) {
      ServiceView view = catalog.service(service);
      summary = Summary.of(view, datacenter, selection.summaryMax());
      if (isWanted(service) && !summary.equals(Summary.ABSENT)) {
        encoded.put(
            service, encode(view, known == null ? new IdentityHashMap<>() : known, details));
        count(service, details);
      }
    }
    if (!summary.equals(store.exportedSummary(service))) {
      changes.summaries.put(service, summary);
    }
    Map<String, Detail> stored = store.exportedDetails(service);
    stored.keySet().forEach(item -> details.putIfAbsent(item, null));
    details.entrySet().removeIf(row -> Objects.equals(row.getValue(), stored.get(row.getKey())));
    if (!details.isEmpty()) {
      changes.details.put(service, details);
    }
  }

  private IdentityHashMap<Instance, Optional<Detail>> encode(
      ServiceView service,
      IdentityHashMap<Instance, Optional<Detail>> known,
      Map<String, @Nullable Detail> details) {
    var next = new IdentityHashMap<Instance, Optional<Detail>>();
    for (Instance each : service.instances()) {
      if (isLocal(each.node())) {
        Optional<Detail> row = known.computeIfAbsent(each, Exporter::detailOf);
        next.put(each, row);
        details.put(Detail.key(each.node().name(), each.service().id()), row.orElse(null));
      }
    }
    return next;
  }

  private static Optional<Detail> detailOf(Instance instance) {
    List<Check> checks = instance.shared().allChecks();
    return Optional.ofNullable(Detail.of(instance.node(), instance.service(), checks));
  }

  /// The count includes rows that are too long, so that importers know that some are missing.
  private void count(String service, Map<String, @Nullable Detail> details) {
    if (isWanted(service)) {
      details.put(Detail.COUNT, new Detail(Integer.toString(details.size()), ""));
    }
  }

  private boolean isLocal(Node node) {
    return node.datacenter().equalsIgnoreCase(datacenter);
  }
}
