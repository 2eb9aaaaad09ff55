package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.Problem;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.loader.CatalogLoader;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.store.LocalTable;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Writes what the [Publisher] plans, and the local table of failed nodes. One write at a time runs
/// in the background, so that maintenance and deregistrations are announced while the database
/// is busy. Changes that queue up meanwhile share the next transaction.
///
/// Confined to the registry's thread, except for [#failure].
final class RowWriter {
  private static final System.Logger LOG = Environment.logger(RowWriter.class);

  private final Environment node;
  private final MemoryCatalog catalog;
  private final CatalogLoader loader;
  private final HealthTracker health;
  private final Registrations registrations;
  private final TaskQueue worker;
  private final GroupSync fileSync;
  private final Publisher publisher;
  private final Runnable requestFlush;
  private final Set<CatalogKey> outdated = new LinkedHashSet<>();
  private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
  private volatile @Nullable Problem failure;
  private @Nullable Map<String, Long> storedDownNodes;
  private @Nullable CompletableFuture<?> write;
  private boolean needsFlush;
  private boolean isLoaded;

  RowWriter(
      Environment node,
      MemoryCatalog catalog,
      CatalogLoader loader,
      HealthTracker health,
      CatalogReader reader,
      Registrations registrations,
      TaskQueue worker,
      GroupSync fileSync) {
    this.node = node;
    this.catalog = catalog;
    this.loader = loader;
    this.health = health;
    this.registrations = registrations;
    this.worker = worker;
    this.fileSync = fileSync;
    publisher = new Publisher(node, catalog, loader, health, reader, registrations, outdated);
    requestFlush = worker.coalescing(this::flush);
  }

  /// Returns why the last write failed, or null if it succeeded.
  @Nullable Problem failure() {
    return failure;
  }

  boolean needsRetry() {
    return failure != null || publisher.hasConflict() || (isLoaded && publisher.canFinishRestore());
  }

  /// Compares every row, because the catalog has been loaded.
  void onLoaded() {
    isLoaded = true;
    publisher.invalidateAll();
    requestFlush.run();
  }

  void markOutdated(CatalogKey key) {
    if (isLoaded) { // the first publication compares every row
      outdated.add(key);
      requestFlush.run();
    }
  }

  /// Obeys a peer's request if it concerns the present registration of an instance.
  void onDeregistrationRequest(HealthEntry.DeregistrationRequest request) {
    publisher.obey(
        request.instance(),
        request.requestedAtMillis(),
        service -> CatalogRows.fingerprint(service) == request.seenHash());
  }

  /// Completes `done` once the catalog shows the rows that are outdated now.
  void completeWhenWritten(CompletableFuture<Boolean> done) {
    if (outdated.isEmpty()) {
      done.complete(true);
    } else {
      waiting.add(done);
    }
  }

  void flush() {
    needsFlush = write != null;
    if (!isLoaded || needsFlush) {
      return;
    }
    List<CompletableFuture<Boolean>> callers = List.copyOf(waiting);
    waiting.clear();
    Publisher.Plan plan;
    try {
      plan = publisher.plan();
    } catch (RuntimeException problem) {
      onFailed(problem, callers);
      return;
    }

    Map<String, Long> down = health.failures().downRows();
    boolean hasDownChanged = !down.equals(storedDownNodes);
    if (plan.keys().isEmpty() && !hasDownChanged) {
      onWritten(plan, down, callers);
      return;
    }
    // A peer's request is deleted only when a power failure can no longer undo its effect.
    CompletableFuture<Void> synced =
        plan.obeyedRequests().isEmpty()
            ? CompletableFuture.completedFuture(null)
            : fileSync.request();
    write =
        synced
            .thenCompose(_ -> publisher.write(plan))
            .thenCompose(_ -> loader.refresh(plan.keys()))
            .thenCompose(_ ->
                hasDownChanged
                    ? node.store().replaceLocalRows(LocalTable.DOWN_NODES, toRows(down))
                    : CompletableFuture.completedFuture(true))
            .whenComplete((_, problem) ->
                worker.execute(
                    problem == null
                        ? () -> onWritten(plan, down, callers)
                        : () -> onFailed(causeOf(problem), callers)));
  }

  private static List<List<@Nullable Object>> toRows(Map<String, Long> sinceMillis) {
    return sinceMillis.entrySet().stream()
        .map(each -> List.<@Nullable Object>of(each.getKey(), each.getValue()))
        .toList();
  }

  /// Returns the exception with which a stage of a future has failed.
  static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  private void onWritten(
      Publisher.Plan plan, Map<String, Long> down, List<CompletableFuture<Boolean>> callers) {
    storedDownNodes = down;
    failure = null;

    plan.keys().forEach(this::shareWithCatalog);
    finishWrite();
    callers.forEach(done -> done.complete(true));
  }

  private void onFailed(Throwable problem, List<CompletableFuture<Boolean>> callers) {
    publisher.invalidateAll();
    String reason = "cannot write to the discovery catalog: " + problem.getMessage();
    if (failure == null) {
      LOG.log(
          Level.ERROR, "cannot write to the catalog, will retry reason={0}", problem.toString());
      failure = new Problem(node.unixMillis(), reason);
    }
    finishWrite();
    var rejection =
        new RegistryException(
            Reason.UNAVAILABLE, reason + "; the change is stored, and the node will publish it");
    callers.forEach(done -> done.completeExceptionally(rejection));
  }

  private void finishWrite() {
    write = null;
    if (needsFlush) {
      requestFlush.run();
    }
    if (!catalog.isReady()) {
      catalog.markReady();
      LOG.log(
          Level.INFO,
          "the service catalog is ready node={0} instances={1}",
          catalog.localNode().name(),
          Integer.toString(catalog.instanceCount()));
    }
  }

  /// Keeps one copy of an instance in memory instead of two.
  private void shareWithCatalog(CatalogKey key) {
    Instance published =
        key.kind() == CatalogKey.Kind.SERVICE ? catalog.instance(key.node(), key.id()) : null;
    if (published != null) {
      registrations.replaceIfEqual(published.service());
    }
  }

  /// Writes the last changes if the database allows it. Otherwise the next start writes them.
  CompletableFuture<Boolean> writeLast() {
    var done = new CompletableFuture<Boolean>();
    if (isLoaded && (write != null || !outdated.isEmpty())) {
      waiting.add(done);
      flush();
    } else {
      done.complete(true);
    }
    return done;
  }
}
