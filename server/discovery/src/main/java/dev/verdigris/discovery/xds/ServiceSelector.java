package dev.verdigris.discovery.xds;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.regions.Failover;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The instances that a resource name stands for: `SERVICE`, or `[TAG.]SERVICE.service[.DC]`.
///
/// @param tag null for all instances
/// @param datacenter null for the local one, with failover to other regions
record ServiceSelector(String service, @Nullable String tag, @Nullable String datacenter) {
  private static final Pattern QUALIFIED =
      Pattern.compile("(?:(.+)\\.)?([^.]+)\\.service(?:\\.([^.]+))?", Pattern.CASE_INSENSITIVE);

  static ServiceSelector parse(String name) {
    Matcher parts = QUALIFIED.matcher(name);
    return parts.matches()
        ? new ServiceSelector(parts.group(2), parts.group(1), parts.group(3))
        : new ServiceSelector(name, null, null);
  }

  /// Returns the topics on which [#select] depends.
  List<Topic> topics() {
    Topic own = new Topic.OfService(service);
    return datacenter == null ? List.of(own) : List.of(own, Topic.Listing.REGIONS);
  }

  /// Returns the instances that should receive traffic: those of this cluster, and then those of
  /// each other region, nearest first.
  List<List<Instance>> select(Catalog catalog, boolean onlyPassing) {
    Catalog region = datacenter == null ? null : catalog.region(datacenter);
    if (region != null) {
      return List.of(
          List.of(), region.service(service).available(null, onlyPassing, this::matches));
    }
    String name = datacenter == null ? catalog.localNode().datacenter() : datacenter;

    var all = new ArrayList<List<Instance>>();
    if (datacenter == null) {
      all.addAll(Failover.byRegion(catalog, service, onlyPassing, this::matches));
    }
    Ranking best =
        Ranking.of(
            catalog.service(service),
            name,
            onlyPassing,
            this::matches,
            () -> all.isEmpty() ? List.of() : all.getFirst());
    all.addFirst(best.rank() == Ranking.Rank.OTHER_REGION ? List.of() : best.instances());
    return all;
  }

  /// xDS can express only instances that have an IP address and a port.
  private boolean matches(Instance instance) {
    return instance.ip() != null
        && instance.service().port() != 0
        && (tag == null || instance.service().hasTag(tag));
  }
}
