package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.FailoverPolicy;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// How complete and how current the catalog of another region is. Thread-safe.
public interface Coverage {
  /// Stands for all services and nodes.
  String EVERYTHING = "";

  /// The coverage of this cluster's own catalog.
  Coverage COMPLETE =
      new Coverage() {
        @Override
        public @Nullable CompletableFuture<Void> require(String service, boolean isForRouting) {
          return null;
        }

        @Override
        public long ageMillis() {
          return 0;
        }

        @Override
        public @Nullable FailoverPolicy failover(String service) {
          return null;
        }
      };

  /// Records that a lookup needs a service, so that its region exports all of it.
  ///
  /// @param isForRouting whether the lookup needs only the addresses and tags of usable instances
  /// @return null if the catalog has what the lookup needs. Otherwise a future that completes when
  ///     it does, or when waiting is no longer worthwhile
  @Nullable CompletableFuture<Void> require(String service, boolean isForRouting);

  /// Returns for how long the region has been silent, or 0 while its changes arrive.
  long ageMillis();

  /// Returns the policy of a service in that region, or null if its instances here determine it.
  @Nullable FailoverPolicy failover(String service);
}
