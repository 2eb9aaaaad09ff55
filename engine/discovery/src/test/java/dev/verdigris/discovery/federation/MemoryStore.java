package dev.verdigris.discovery.federation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Stands for the tables and the bridges: what is exported to it is imported from it as region `eu`.
final class MemoryStore implements RegionStore {
  final Map<String, Summary> summaries = new TreeMap<>();
  final Map<String, Map<String, Detail>> details = new TreeMap<>();
  final Set<String> interests = new TreeSet<>();
  Region region = new Region("eu", "current", 0);

  /// Returns the services whose rows have changed.
  Set<String> apply(Exporter.Changes changes) {
    changes
        .summaries()
        .forEach((name, row) ->
            summaries.compute(name, (_, _) -> row.equals(Summary.ABSENT) ? null : row));
    changes
        .details()
        .forEach((name, rows) ->
            rows.forEach((item, row) ->
                details.computeIfAbsent(name, _ -> new TreeMap<>()).compute(item, (_, _) -> row)));
    var changed = new TreeSet<>(changes.summaries().keySet());
    changed.addAll(changes.details().keySet());
    return changed;
  }

  @Override
  public List<Region> regions(String ownDatacenter) {
    return List.of(region);
  }

  @Override
  public List<String> remoteServices(String name, long limit) {
    return summaries.keySet().stream().filter(each -> !each.isEmpty()).toList();
  }

  @Override
  public Summary remoteSummary(String name, String service) {
    return exportedSummary(service);
  }

  @Override
  public Map<String, Detail> remoteDetails(String name, String service, long charsMax) {
    return exportedDetails(service);
  }

  @Override
  public Map<String, Set<String>> interests() {
    return interests.isEmpty() ? Map.of() : Map.of("eu", Set.copyOf(interests));
  }

  @Override
  public Set<String> wanted(String ownDatacenter) {
    return Set.copyOf(interests);
  }

  @Override
  public Set<String> exportedServices() {
    return summaries.keySet();
  }

  @Override
  public Summary exportedSummary(String service) {
    return summaries.getOrDefault(service, Summary.ABSENT);
  }

  @Override
  public Map<String, Detail> exportedDetails(String service) {
    return details.getOrDefault(service, Map.of());
  }
}
