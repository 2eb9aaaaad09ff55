package dev.verdigris.discovery.registry;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.concurrent.Worker;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.health.HealthTracker;
import dev.verdigris.discovery.loader.CatalogLoader;
import dev.verdigris.discovery.loader.MembershipView;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.WaitFailedException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The implementation of [Registry]. It owns the thread `discovery-registry`, on which requests
/// change the [Registrations] and the [RowWriter] plans their rows. That thread may wait for the disk,
/// so check results bypass it. The public methods are thread-safe.
public final class LocalRegistry implements Registry, AutoCloseable {
  private static final System.Logger LOG = Component.logger(LocalRegistry.class);

  /// The interval at which failed writes are retried and failed nodes are checked for removal.
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

  /// Longer than one attempt to write the rows, whose failure gives the better message.
  private static final Duration REQUEST_TIMEOUT = Publisher.WRITE_TIMEOUT.multipliedBy(3);

  /// How long the reporter of a TTL check waits for the disk. It is not kept waiting longer, because
  /// its next report would be late.
  private static final Duration HEARTBEAT_WAIT = Duration.ofMillis(250);

  /// How long a change that is stored and announced waits for its rows before it succeeds anyway.
  private static final Duration ANNOUNCED_WAIT = Duration.ofSeconds(2);

  /// At this limit, further requests are rejected.
  private static final int QUEUED_MAX = 10_000;

  private interface Request {
    void apply(Registrations registrations) throws RegistryException;
  }

  /// What exists between [#start] and [#close]. Its contents are confined to the thread.
  private record Parts(CatalogReader reader, Registrations registrations, RowWriter rows) {}

  private final NodeContext node;
  private final MemoryCatalog catalog;
  private final CatalogLoader loader;
  private final ForeignRows foreignRows;
  private final ExternalChecks externalChecks;
  private final RegistryCounters counters = new RegistryCounters();
  private final Worker worker = new Worker("discovery-registry");
  private final HealthTracker health;
  private final CheckMonitor monitor;
  private final DeferredWrites deferred;
  private final Runnable shutdown;
  private final Runnable requestFlush = worker.coalescing(() -> parts().rows().flush());

  /// The requests whose callers are waiting, so that closing can release them.
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

  private final AtomicInteger queued = new AtomicInteger();
  private volatile boolean isClosed;
  private volatile @Nullable Parts parts;

  /// Confined to the thread.
  private RegistrySettings settings;

  /// @param shutdown stops the process after this node has left
  public LocalRegistry(
      NodeContext node, MemoryCatalog catalog, RegistrySettings settings, Runnable shutdown) {
    this.shutdown = shutdown;
    this.node = node;
    this.catalog = catalog;
    this.settings = settings;
    this.health = new HealthTracker(node, catalog, settings.unsupervisedMax(), requestFlush);
    this.deferred =
        new DeferredWrites(
            worker,
            id -> parts().rows().markOutdated(CatalogKey.ofCheck(catalog.localNode().name(), id)),
            heartbeats -> parts().registrations().storeHeartbeats(heartbeats));
    this.monitor =
        new CheckMonitor(
            catalog,
            health,
            settings,
            counters,
            deferred::checkChanged,
            check -> worker.execute(() -> parts().registrations().removeIfStillCritical(check)));
    this.loader = new CatalogLoader(node, catalog, health, new LoaderEvents());
    this.foreignRows = new ForeignRows(node, catalog, loader);
    this.externalChecks = new ExternalChecks(catalog, foreignRows, settings);
  }

  private final class LoaderEvents implements CatalogLoader.Listener {
    @Override
    public void loaded() {
      worker.execute(() -> parts().rows().onLoaded());
    }

    @Override
    public void ownRowsTouched(List<CatalogKey> keys) {
      for (CatalogKey key : keys) {
        if (key.kind()
            == CatalogKey.Kind.CHECK) { // else each write of a flapping check causes the next
          deferred.checkChanged(key.id());
        } else {
          worker.execute(() -> parts().rows().markOutdated(key));
        }
      }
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
      health.start();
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
          new Registrations(
              name,
              file,
              monitor,
              () -> node.hybridTime().unixMillis(),
              settings,
              counters,
              key -> parts().rows().markOutdated(key));
      var reader = new CatalogReader(node.store());
      var rows = new RowWriter(node, catalog, loader, health, reader, registrations, worker);
      parts = new Parts(reader, registrations, rows);
      registrations.load(reader.read(stored -> stored.checks(name)));
    } catch (IOException | InvalidDefinitionException problem) {
      throw new UncheckedIOException(problem.getMessage(), new IOException(problem));
    }
  }

  /// Loads the catalog and publishes this node's rows, as soon as the node has caught up.
  public void startPublishing() {
    health.announcePresence(false);
    monitor.startRepeating();
    loader.start();
    worker.repeat(MAINTENANCE_INTERVAL, this::maintain);
  }

  /// Applies the limits and `removeAfter` of `next`, and a change to the catalog's local node.
  public void reconfigure(RegistrySettings next) {
    worker.run(
        () -> {
          settings = next;
          health.setUnsupervisedMax(next.unsupervisedMax());
          parts().registrations().reconfigure(next);
          requestFlush.run();
        });
  }

  public RegistryCounters counters() {
    return counters;
  }

  public HealthTracker health() {
    return health;
  }

  public MembershipView membership() {
    return loader.membership();
  }

  /// Returns what keeps the catalog from following the tables, or this node from writing its rows.
  public List<HealthProblem> problems() {
    Parts current = parts;
    HealthProblem failure = current == null ? null : current.rows().failure();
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
      callAnnounced(registrations -> registrations.deregister(serviceId));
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
  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  public CompletableFuture<Void> updateTtlAsync(String checkId, Status status, String output) {
    CompletableFuture<Void> done =
        monitor
            .report(checkId, status, output)
            .thenCompose(
                heartbeat -> withHeartbeatTimeout(deferred.storeHeartbeat(checkId, heartbeat)));
    pending.add(done);
    if (isClosed) {
      done.completeExceptionally(stopping());
    }
    return done.whenComplete((_, _) -> pending.remove(done));
  }

  /// Reports share `written`, so after one timeout the others do not wait for the same stalled write.
  private CompletableFuture<Void> withHeartbeatTimeout(CompletableFuture<Void> written) {
    Future<?> timer = health.schedule(HEARTBEAT_WAIT, () -> written.complete(null));
    return written.thenRun(() -> timer.cancel(false));
  }

  @Override
  public @Nullable String latestOutput(String checkId) {
    return monitor.latestOutput(checkId);
  }

  @Override
  public void setServiceMaintenance(String serviceId, boolean enable, String reason)
      throws RegistryException {
    if (serviceId.isEmpty()) {
      throw new RegistryException(Reason.INVALID, "the service ID is empty");
    }
    callAnnounced(registrations -> registrations.setMaintenance(serviceId, enable, reason));
  }

  @Override
  public void setNodeMaintenance(boolean enable, String reason) throws RegistryException {
    callAnnounced(registrations -> registrations.setMaintenance("", enable, reason));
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

  @Override
  public void catchUp(Duration timeout) {
    try {
      node.positions().awaitSync(Deadline.after(timeout));
      loader.awaitLoaded(timeout);
    } catch (WaitFailedException | NodeStoppingException _) {
      // The catalog shows what this node has, as after a timeout.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Set<String> leftNodes() {
    return health.leftNodes();
  }

  @Override
  public void leave() throws RegistryException {
    try {
      health.announcePresence(true);
      shutdown.run();
    } catch (NodeStoppingException _) {
      throw stopping();
    } catch (IllegalStateException embedded) {
      health.announcePresence(false);
      throw new RegistryException(Reason.INVALID, String.valueOf(embedded.getMessage()));
    }
  }

  /// Returns a node name as the catalog spells it.
  private String canonical(String host) {
    NodeView known = catalog.node(host);
    return known == null ? host : known.name();
  }

  private void call(Request request) throws RegistryException {
    call(request, false);
  }

  /// Makes a change that takes effect on all nodes without its rows.
  private void callAnnounced(Request request) throws RegistryException {
    call(request, true);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  private void call(Request request, boolean isAnnounced) throws RegistryException {
    var done = new CompletableFuture<Boolean>();
    pending.add(done);
    try {
      if (isClosed) {
        throw stopping();
      }
      if (queued.incrementAndGet() > QUEUED_MAX) {
        queued.decrementAndGet();
        throw new RegistryException(
            Reason.UNAVAILABLE, QUEUED_MAX + " changes are waiting for the disk; try again");
      }
      worker.execute(() -> apply(request, isAnnounced, done));
      done.get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      throw new RegistryException(
          Reason.UNAVAILABLE,
          "the disk or the database has not responded within %d s; the node will apply the change when it does"
              .formatted(REQUEST_TIMEOUT.toSeconds()));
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

  private void apply(Request request, boolean isAnnounced, CompletableFuture<Boolean> done) {
    queued.decrementAndGet();
    try {
      request.apply(parts().registrations());
      parts().rows().completeWhenWritten(isAnnounced ? optionalRows(done) : done);
    } catch (SqliteException problem) {
      done.completeExceptionally(
          new RegistryException(
              Reason.UNAVAILABLE,
              "cannot write to " + settings.file() + ": " + problem.getMessage()));
    } catch (RegistryException | RuntimeException problem) {
      done.completeExceptionally(problem);
    }
  }

  /// Returns a future that completes `done` normally however it ends, or after [#ANNOUNCED_WAIT].
  private CompletableFuture<Boolean> optionalRows(CompletableFuture<Boolean> done) {
    var written = new CompletableFuture<Boolean>();
    Future<?> timer = worker.schedule(ANNOUNCED_WAIT, () -> written.complete(false));
    var _ =
        written.whenComplete(
            (_, _) -> {
              timer.cancel(false);
              done.complete(true);
            });
    return written;
  }

  private void maintain() {
    externalChecks.poll();
    if (parts().rows().needsRetry()) {
      parts().rows().flush();
    } else if (catalog.isReady()) {
      try {
        foreignRows.removeFailedNodes(settings.removeAfter());
      } catch (RegistryException problem) {
        LOG.log(Level.DEBUG, "cannot remove a failed node reason={0}", problem.getMessage());
      }
    }
  }

  private Parts parts() {
    Parts current = parts;
    if (current == null) {
      throw new NodeStoppingException();
    }
    return current;
  }

  private static RegistryException stopping() {
    return new RegistryException(Reason.UNAVAILABLE, "the node is stopping");
  }

  /// Stops the checks, and writes their last results. The rows stay, and peers probe the instances.
  @Override
  public void close() {
    isClosed = true;
    monitor.close();
    worker.close(
        () -> {
          externalChecks.close();
          Parts current = parts;
          if (current != null) {
            deferred.flush();
            current.rows().close();
            current.registrations().close();
            current.reader().close();
          }
        });
    loader.close();
    health.close();
    pending.forEach(done -> done.completeExceptionally(stopping()));
  }
}
