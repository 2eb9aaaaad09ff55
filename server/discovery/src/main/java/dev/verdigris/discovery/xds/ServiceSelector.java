package dev.verdigris.discovery.xds;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.model.Instance;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The instances that a resource name stands for: `SERVICE`, or `[TAG.]SERVICE.service[.DC]`.
///
/// @param tag null for all instances
record ServiceSelector(String service, @Nullable String tag, String datacenter) {
  private static final Pattern QUALIFIED =
      Pattern.compile("(?:(.+)\\.)?([^.]+)\\.service(?:\\.([^.]+))?", Pattern.CASE_INSENSITIVE);

  static ServiceSelector parse(String name, String localDatacenter) {
    Matcher parts = QUALIFIED.matcher(name);
    if (!parts.matches()) {
      return new ServiceSelector(name, null, localDatacenter);
    }
    String datacenter = parts.group(3);
    return new ServiceSelector(
        parts.group(2), parts.group(1), datacenter == null ? localDatacenter : datacenter);
  }

  /// Returns the instances that should receive traffic. xDS can express only those that have an IP
  /// address and a port.
  List<Instance> select(Catalog catalog, boolean onlyPassing) {
    ServiceView view = catalog.service(service);
    return view.available(
        datacenter,
        onlyPassing,
        each ->
            each.ip() != null
                && each.service().port() != 0
                && (tag == null || each.service().hasTag(tag)));
  }
}
