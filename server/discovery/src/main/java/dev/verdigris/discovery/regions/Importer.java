package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.ServiceView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps [Catalog#regions] equal to the imported rows. Not thread-safe.
final class Importer {
  private final Catalog local;
  private final Consumer<Throwable> onBug;
  private final long bytesMax;
  private final Map<String, RemoteRegion> regions = new HashMap<>();

  /// The changed services on which a local lookup may depend.
  private final Set<String> failingOver = new HashSet<>();

  /// @param bytesMax the memory for all regions. Each gets an equal part, so none displaces another
  Importer(Catalog local, long bytesMax, Consumer<Throwable> onBug) {
    this.onBug = onBug;
    this.bytesMax = bytesMax;
    this.local = local;
  }

  /// @param touched the services whose rows may have changed, by region; null for all
  /// @return the regions of which rows were skipped
  List<String> load(RegionRows rows, @Nullable Map<String, Set<String>> touched) {
    List<String> ranked = rows.rankedRegions(local.localNode().datacenter());
    boolean needsAll = !regions.keySet().equals(Set.copyOf(ranked));
    for (String name : List.copyOf(regions.keySet())) {
      if (!ranked.contains(name)) {
        Objects.requireNonNull(regions.remove(name)).clear();
      }
    }
    for (String name : ranked) {
      if (touched == null || needsAll) {
        region(name).loadAll(rows, bytesMax / ranked.size());
      } else if (touched.containsKey(name)) {
        region(name).load(rows, touched.get(name), bytesMax / ranked.size());
      }
    }
    List<Catalog> catalogs = ranked.stream().map(name -> region(name).catalog()).toList();
    if (!catalogs.equals(local.regions())) {
      catalogs.forEach(each -> each.services().forEach(this::onChange));
    }
    local.setRegions(catalogs, failingOver);
    failingOver.clear();
    return ranked.stream().filter(name -> !region(name).isComplete()).toList();
  }

  long bytes() {
    return regions.values().stream().mapToLong(RemoteRegion::bytes).sum();
  }

  private RemoteRegion region(String name) {
    return regions.computeIfAbsent(name, _ -> new RemoteRegion(name, this::onChange, onBug));
  }

  private void onChange(ServiceView remote) {
    if (Failover.appliesTo(local.service(remote.name()), remote)) {
      failingOver.add(remote.name());
    }
  }
}
