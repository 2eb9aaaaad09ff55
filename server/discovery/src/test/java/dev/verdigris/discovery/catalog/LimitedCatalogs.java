package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.util.List;
import org.assertj.core.api.Assertions;

/// Creates catalogs with a memory limit, and exceeds it.
public final class LimitedCatalogs {
  private static final int BYTES_MAX = 100_000;

  private LimitedCatalogs() {}

  public static MemoryCatalog create(Node localNode) {
    return new MemoryCatalog(
        localNode,
        System::currentTimeMillis,
        Assertions::fail,
        MemoryPlan.PROCESS.open(MemoryUse.CATALOG, BYTES_MAX));
  }

  /// Makes a service incomplete, with an instance that is too large.
  public static void overflow(MemoryCatalog catalog, String service) {
    Service huge = Service.of("huge", service, "", 80, "x".repeat(BYTES_MAX));
    catalog.edit(edit -> edit.replaceInstance("far", huge.id(), huge, List.of()));
  }
}
