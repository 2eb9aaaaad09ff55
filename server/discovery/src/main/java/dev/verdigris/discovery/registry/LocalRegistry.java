package dev.verdigris.discovery.registry;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.concurrent.Worker;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.loader.CatalogLoader;
import dev.verdigris.discovery.loader.MembershipView;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The implementation of [Registry]. It owns the thread `discovery-registry`, on which requests,
/// probe results and timers change the [Registrations] and the [Publisher] writes the rows. Changes
/// that queue up together share one transaction. The public methods are thread-safe.
public final class LocalRegistry implements Registry, AutoCloseable {
  private static final System.Logger LOG = Component.logger(LocalRegistry.class);

  /// The interval at which failed writes are retried and failed nodes are checked for removal.
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

  private interface Request {
    void apply(Registrations registrations) throws RegistryException;
  }

  /// What exists between [#start] and [#close]. Confined to the thread.
  private record Parts(CatalogReader reader, Registrations registrations, Publisher publisher) {}

  private final NodeContext node;
  private final MemoryCatalog catalog;
  private final CatalogLoader loader;
  private final ForeignRows foreignRows;
  private final RegistryCounters counters = new RegistryCounters();
  private final Worker worker = new Worker("discovery-registry");
  private final Runnable requestFlush = worker.coalescing(this::flush);

  /// The requests whose callers are waiting, so that closing can release them.
  private final Set<CompletableFuture<Boolean>> pending = ConcurrentHashMap.newKeySet();

  private volatile boolean isClosed;
  private volatile @Nullable HealthProblem failure;

  // Confined to the thread.
  private final Set<CatalogKey> outdated = new LinkedHashSet<>();
  private final List<CompletableFuture<Boolean>> awaitingFlush = new ArrayList<>();
  private RegistrySettings settings;
  private @Nullable Parts parts;
  private @Nullable Map<String, Long> storedDownNodes;
  private boolean isLoaded;

  public LocalRegistry(NodeContext node, MemoryCatalog catalog, RegistrySettings settings) {
    this.node = node;
    this.catalog = catalog;
    this.settings = settings;
    this.loader = new CatalogLoader(node, catalog, new LoaderEvents());
    this.foreignRows = new ForeignRows(node, catalog, loader);
  }

  private final class LoaderEvents implements CatalogLoader.Listener {
    @Override
    public void loaded() {
      worker.execute(
          () -> {
            isLoaded = true;
            parts().publisher().invalidateAll();
            requestFlush.run();
          });
    }

    @Override
    public void ownRowsTouched(List<CatalogKey> keys) {
      worker.execute(() -> keys.forEach(LocalRegistry.this::markOutdated));
    }

    @Override
    public void membershipChanged() {
      requestFlush.run();
    }
  }

  /// Reads the stored registrations and starts their checks. Nothing is published before
  /// [#startPublishing], so that the definition files can be applied first.
  public void start() throws IOException {
    try {
      worker.run(this::open);
    } catch (UncheckedIOException | SqliteException problem) {
      throw new IOException(
          "cannot read the service registrations in %s: %s; if the file is damaged, delete it, and the node restores them from the cluster"
              .formatted(settings.file(), problem.getMessage()),
          problem);
    }
  }

  private void open() {
    try {
      boolean isSynced = node.settings().storage().durability() == ReplicaConfig.Durability.FULL;
      var file = new RegistrationFile(settings.file(), isSynced);
      String name = catalog.localNode().name();
      var registrations =
          new Registrations(name, file, worker, settings, counters, this::markOutdated);
      var reader = new CatalogReader(node.store());
      parts =
          new Parts(
              reader,
              registrations,
              new Publisher(node, catalog, loader, reader, registrations, outdated));
      registrations.load(reader.read(rows -> rows.checks(name)));
    } catch (IOException | InvalidDefinitionException problem) {
      throw new UncheckedIOException(problem.getMessage(), new IOException(problem));
    }
  }

  /// Loads the catalog and publishes this node's rows, as soon as the node has caught up.
  public void startPublishing() {
    loader.start();
    worker.repeat(MAINTENANCE_INTERVAL, this::maintain);
  }

  /// Applies the limits and `removeAfter` of `next`, and a change to the catalog's local node.
  public void reconfigure(RegistrySettings next) {
    worker.run(
        () -> {
          settings = next;
          parts().registrations().reconfigure(next);
          requestFlush.run();
        });
  }

  public RegistryCounters counters() {
    return counters;
  }

  public MembershipView membership() {
    return loader.membership();
  }

  /// Returns what keeps the catalog from following the tables, or this node from writing its rows.
  public List<HealthProblem> problems() {
    return Stream.concat(Stream.ofNullable(loader.failure()), Stream.ofNullable(failure)).toList();
  }

  /// Registers all of `definitions`, or nothing. Checks that an instance no longer lists are removed.
  public void registerAll(Definitions definitions) throws RegistryException {
    call(registrations -> registrations.register(definitions, true));
  }

  /// Replaces the definitions that come from the configuration and from files.
  ///
  /// @param areAllValid false if a file could not be read
  public void replaceFiles(Definitions definitions, boolean areAllValid) throws RegistryException {
    call(registrations -> registrations.replaceFiles(definitions, areAllValid));
  }

  @Override
  public void register(ServiceDefinition definition, boolean replaceChecks)
      throws RegistryException {
    var definitions = new Definitions(List.of(definition), List.of());
    call(registrations -> registrations.register(definitions, replaceChecks));
  }

  @Override
  public void deregister(String host, String serviceId) throws RegistryException {
    String name = canonical(host);
    if (name.equals(catalog.localNode().name())) {
      call(registrations -> registrations.deregister(serviceId));
    } else {
      foreignRows.deregister(name, serviceId);
    }
  }

  @Override
  public void registerCheck(CheckDefinition definition) throws RegistryException {
    var definitions = new Definitions(List.of(), List.of(definition));
    call(registrations -> registrations.register(definitions, false));
  }

  @Override
  public void deregisterCheck(String checkId) throws RegistryException {
    call(registrations -> registrations.deregisterCheck(checkId));
  }

  @Override
  public void updateTtl(String checkId, Status status, String output) throws RegistryException {
    call(registrations -> registrations.updateTtl(checkId, status, output));
  }

  @Override
  public void setServiceMaintenance(String serviceId, boolean enable, String reason)
      throws RegistryException {
    if (serviceId.isEmpty()) {
      throw new RegistryException(Reason.INVALID, "the service ID is empty");
    }
    call(registrations -> registrations.setMaintenance(serviceId, enable, reason));
  }

  @Override
  public void setNodeMaintenance(boolean enable, String reason) throws RegistryException {
    call(registrations -> registrations.setMaintenance("", enable, reason));
  }

  @Override
  public void registerExternal(
      Node host, boolean keepNode, @Nullable Service service, List<Check> checks)
      throws RegistryException {
    foreignRows.registerExternal(host, keepNode, service, checks);
  }

  @Override
  public void deregisterExternalCheck(String host, String checkId) throws RegistryException {
    foreignRows.deregisterExternalCheck(canonical(host), checkId);
  }

  @Override
  public void deregisterNode(String host) throws RegistryException {
    foreignRows.deregisterNode(canonical(host));
  }

  /// Returns a node name as the catalog spells it.
  private String canonical(String host) {
    NodeView known = catalog.node(host);
    return known == null ? host : known.name();
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  private void call(Request request) throws RegistryException {
    var done = new CompletableFuture<Boolean>();
    pending.add(done);
    try {
      if (isClosed) {
        throw stopping();
      }
      worker.execute(() -> apply(request, done));
      done.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw stopping();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RegistryException rejection) {
        throw rejection;
      }
      throw new IllegalStateException("the registration failed", failed);
    } finally {
      pending.remove(done);
    }
  }

  private void apply(Request request, CompletableFuture<Boolean> done) {
    try {
      request.apply(parts().registrations());
      if (outdated.isEmpty()) {
        done.complete(true);
      } else {
        awaitingFlush.add(done);
        requestFlush.run();
      }
    } catch (SqliteException problem) {
      done.completeExceptionally(
          new RegistryException(
              Reason.UNAVAILABLE,
              "cannot write to " + settings.file() + ": " + problem.getMessage()));
    } catch (RegistryException | RuntimeException problem) {
      done.completeExceptionally(problem);
    }
  }

  private void markOutdated(CatalogKey key) {
    if (isLoaded) { // the first publication compares every row
      outdated.add(key);
      requestFlush.run();
    }
  }

  private void flush() {
    if (!isLoaded) {
      return;
    }
    List<CompletableFuture<Boolean>> waiting = List.copyOf(awaitingFlush);
    awaitingFlush.clear();
    try {
      Set<CatalogKey> written = parts().publisher().publish();
      if (!written.isEmpty()) {
        loader.refresh(written);
        written.forEach(this::shareWithCatalog);
      }
      storeDownNodes();
      failure = null;
      waiting.forEach(done -> done.complete(true));
    } catch (RuntimeException problem) {
      String reason = "cannot write to the discovery catalog: " + problem.getMessage();
      if (failure == null && !isClosed) {
        LOG.log(
            Level.ERROR, "cannot write to the catalog, will retry reason={0}", problem.toString());
        failure = new HealthProblem(Instant.now(), reason);
      }
      var rejection =
          new RegistryException(
              Reason.UNAVAILABLE, reason + "; the change is stored, and the node will publish it");
      waiting.forEach(done -> done.completeExceptionally(rejection));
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
      parts().registrations().replaceIfEqual(published.service());
    }
  }

  private void storeDownNodes() {
    Map<String, Long> down = loader.membership().downSince();
    if (!down.equals(storedDownNodes)) {
      node.store().replaceDownNodes(down);
      storedDownNodes = down;
    }
  }

  private void maintain() {
    if (failure != null || parts().publisher().hasConflict()) {
      flush();
    } else if (catalog.isReady()) {
      try {
        foreignRows.removeFailedNodes(settings.removeAfter());
      } catch (RegistryException problem) {
        LOG.log(Level.DEBUG, "cannot remove a failed node reason={0}", problem.getMessage());
      }
    }
  }

  private Parts parts() {
    if (parts == null) {
      throw new NodeStoppingException();
    }
    return parts;
  }

  private static RegistryException stopping() {
    return new RegistryException(Reason.UNAVAILABLE, "the node is stopping");
  }

  /// Stops the checks. The rows stay, and peers report them as critical once this node has left.
  @Override
  public void close() {
    isClosed = true;
    worker.close(
        () -> {
          if (parts != null) {
            parts.registrations().close();
            parts.reader().close();
          }
        });
    loader.close();
    pending.forEach(done -> done.completeExceptionally(stopping()));
  }
}
