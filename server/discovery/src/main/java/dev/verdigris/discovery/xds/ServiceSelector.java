package dev.verdigris.discovery.xds;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Instance;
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
  List<List<Instance>> select(Catalog catalog, Lookup lookup, boolean onlyPassing) {
    Catalog region = datacenter == null ? null : catalog.region(datacenter);
    ServiceView local = catalog.service(service);
    if (region != null) {
      return List.of(
          List.of(),
          lookup.read(
              region,
              service,
              () -> region.service(service).available(null, onlyPassing, this::matches)));
    } else if (datacenter != null) {
      return List.of(local.available(datacenter, onlyPassing, this::matches));
    }
    List<Instance> best = lookup.rank(local, onlyPassing, this::matches).instances();
    var all = new ArrayList<>(lookup.standby(local, onlyPassing, this::matches));
    all.removeIf(each -> !Lookup.isConfirmed(each) && !each.equals(best));
    String own = catalog.localNode().datacenter();
    all.addFirst(
        best.stream().filter(each -> each.node().datacenter().equalsIgnoreCase(own)).toList());
    return all;
  }

  /// xDS can express only instances that have an IP address and a port.
  private boolean matches(Instance instance) {
    return instance.ip() != null
        && instance.service().port() != 0
        && (tag == null || instance.service().hasTag(tag));
  }
}
