package dev.verdigris.sim;

import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.database.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One copy of the catalog's tables for all hosts of a cluster that is too large for a database
/// each. A host sees the rows that others write only after [#publish].
final class DiscoverySharedTables implements DiscoveryAgent.Database, AutoCloseable {
  private final Replica replica = DiscoveryStore.openEmpty();
  private final List<Runnable> subscribers = new ArrayList<>();
  private final List<Runnable> machineFollowers = new ArrayList<>();
  private int publications;

  /// Makes every host read all rows again.
  void publish() {
    publications++;
    List<Runnable> outdated = List.copyOf(subscribers);
    subscribers.clear();
    outdated.forEach(Runnable::run);
    machineFollowers.forEach(Runnable::run);
  }

  @Override
  public void followMachines(Runnable wake) {
    machineFollowers.add(wake);
  }

  @Override
  public Connection connection() {
    return replica.connection();
  }

  @Override
  public <T> CompletableFuture<T> write(
      SimProcess process, CompletableFuture<T> result, CatalogStore.Transaction<T> work) {
    try {
      result.complete(
          replica
              .<T, Exception>transact(session -> work.run(new CatalogRows(session::prepare)))
              .value());
    } catch (Exception failure) {
      result.completeExceptionally(failure);
    }
    return result;
  }

  @Override
  public long hybridMillis() {
    return 1;
  }

  @Override
  public CompletableFuture<Boolean> replaceLocalRows(
      SimProcess process, LocalTable table, List<List<@Nullable Object>> rows) {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CatalogStore.Changes subscribe(Runnable wake) {
    subscribers.add(wake);
    int seen = publications;
    return new CatalogStore.Changes() {
      @Override
      public CatalogStore.@Nullable Batch take() {
        return seen == publications ? new CatalogStore.Batch(Set.of(), Set.of()) : null;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void close() {
    replica.close();
  }
}
