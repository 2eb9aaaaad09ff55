package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.CheckStatus;

/// A private catalog with one instance, on which a starting node runs its code for changes and
/// lookups. The JVM then links and compiles that code before the first real request needs it.
public final class SampleCatalog {
  public static final String SERVICE = "sample";

  private SampleCatalog() {}

  /// Returns a new catalog, whose instance has failed and recovered while it was being watched.
  public static Catalog create() {
    Node node = Node.of("sample", "127.0.0.1");
    var catalog = new MemoryCatalog(node, () -> 0, _ -> {});
    catalog.edit(
        edit ->
            edit.putNode(node)
                .putService(node.name(), Service.of(SERVICE, SERVICE, "127.0.0.1", 1))
                .putCheck(node.name(), Check.of(SERVICE, SERVICE, Status.PASSING)));
    catalog.markReady();
    try (var _ = catalog.watch(new Topic.OfService(SERVICE), () -> {})) {
      var failed = new CheckResult(SERVICE, CheckStatus.CRITICAL, 1, "");
      var recovered = new CheckResult(SERVICE, CheckStatus.PASSING, 2, "");
      catalog.edit(edit -> edit.putAnnounced(node.name(), failed, false));
      catalog.edit(edit -> edit.putAnnounced(node.name(), recovered, false));
    }
    return catalog;
  }
}
