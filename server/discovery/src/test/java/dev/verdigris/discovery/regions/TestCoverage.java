package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Coverage;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.FailoverPolicy;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The coverage of a region in the tests of the front ends.
public final class TestCoverage implements Coverage {
  /// Completed by the first lookup.
  public final CompletableFuture<Void> asked = new CompletableFuture<>();

  public volatile @Nullable CompletableFuture<Void> missing;
  public volatile long ageMillis;

  public TestCoverage(Catalog region) {
    ((MemoryCatalog) region).setCoverage(this);
  }

  @Override
  public @Nullable CompletableFuture<Void> require(String service, boolean isForRouting) {
    CompletableFuture<Void> result = missing;
    asked.complete(null);
    return result;
  }

  @Override
  public long ageMillis() {
    return ageMillis;
  }

  @Override
  public @Nullable FailoverPolicy failover(String service) {
    return null;
  }
}
