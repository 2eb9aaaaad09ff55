package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import java.util.Map;

/// Catalogs of other regions for the tests of the front ends.
public final class TestRegions {
  private TestRegions() {}

  /// Returns a region with one node `host`, which has these instances.
  public static Catalog region(String name, String address, Service... services) {
    var host = new Node("host", name, address, name, Map.of(), Map.of());
    var catalog = new MemoryCatalog(host, System::currentTimeMillis, Throwable::printStackTrace);
    catalog.edit(edit -> {
      edit.putNode(host);
      for (Service each : services) {
        edit.putService("host", each);
      }
    });
    catalog.markReady();
    return catalog;
  }

  public static Service withFailover(Service service) {
    return service.withMeta(Map.of(Service.FAILOVER_KEY, "true"));
  }
}
