package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.Problem;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.environment.TaskQueue.Timer;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.discovery.loader.CatalogLoader;
import dev.verdigris.discovery.loader.MembershipView;
import dev.verdigris.discovery.loader.SqlServices;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The registrations of one node, with the catalog and the health protocol that follow them.
///
/// It owns the task queue `discovery-registry`, on which requests change the [Registrations] and the
/// [RowWriter] plans their rows. That queue may wait for the disk, so check results bypass it. A change is
/// announced first, and acknowledged once the queue `discovery-sync` has made it durable. The
/// public methods are thread-safe. Those that return a future behave as described in [Registry], but
/// do not block; the future may fail with a [RegistryException].
public final class LocalRegistry implements AutoCloseable {
  /// The interval at which failed writes are retried and failed nodes are checked for removal.
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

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

  private final Environment node;
  private final MemoryCatalog catalog;
  private final CatalogLoader loader;
  private final ForeignRows foreignRows;

  private final RegistryCounters counters = new RegistryCounters();
  private final TaskQueue worker;
  private final TaskQueue syncQueue;
  private final GroupSync fileSync;
  private final HostView hosts;
  private final HealthTracker health;
  private final CheckMonitor monitor;
  private final DeferredWrites deferred;
  private final Runnable requestFlush;
  private final AtomicInteger queued = new AtomicInteger();

  private volatile @Nullable Parts parts;

  private volatile RegistrySettings settings;

  public LocalRegistry(Environment node, MemoryCatalog catalog, RegistrySettings settings) {
    this.worker = node.newQueue("discovery-registry");
    this.requestFlush = worker.coalescing(this::flush);
    this.syncQueue = node.newQueue("discovery-sync");
    this.fileSync = new GroupSync(syncQueue, node.store()::syncRegistrations);
    this.node = node;
    this.catalog = catalog;
    this.settings = settings;
    this.hosts = new HostView(node, catalog::localNode);
    this.health =
        new HealthTracker(
            node,
            catalog,
            true,
            hosts,
            settings.unsupervisedMax(),
            requestFlush,
            this::onDeregistrationRequest);
    this.deferred =
        new DeferredWrites(
            worker,
            node::now,
            id -> parts().rows().markOutdated(CatalogKey.ofCheck(catalog.localNode().name(), id)),
            heartbeats -> parts().registrations().storeHeartbeats(heartbeats));
    this.monitor =
        new CheckMonitor(
            node,
            catalog,
            health,
            settings,
            counters,
            deferred::checkChanged,
            check -> worker.execute(() -> removeIfStillCritical(check)));
    this.loader = new CatalogLoader(node, catalog, health, new LoaderEvents());
    this.foreignRows =
        new ForeignRows(
            node, catalog, loader, health, hosts, new GroupSync(syncQueue, node.store()::syncRows));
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
  ///
  /// @throws UncheckedIOException if the file cannot be read
  public void start() {
    health.start();
    worker.run(this::open);
  }

  private void open() {
    try {
      var file = new RegistrationFile(node.store().openRegistrations());
      String name = catalog.localNode().name();
      var reader = new CatalogReader(node.store().openReader());
      var mirror = new MirroredState(name, reader, loader::mayHaveImportedTables);
      var registrations =
          new Registrations(
              name,
              file,
              monitor,
              mirror,
              this::registrationMillis,
              settings,
              counters,
              key -> parts().rows().markOutdated(key));

      var rows =
          new RowWriter(node, catalog, loader, health, reader, registrations, worker, fileSync);
      parts = new Parts(reader, registrations, rows);
      registrations.load(reader.read(stored -> stored.checks(name)));
    } catch (IOException | InvalidDefinitionException problem) {
      throw new UncheckedIOException(problem.getMessage(), new IOException(problem));
    }
  }

  /// The hybrid time stands still after the physical clock is set back. A registration must still be
  /// later than the earlier transactions, whose time a request for deregistration can have.
  private long registrationMillis() {
    long hybrid = node.hybridMillis();
    return hybrid > node.unixMillis() + HybridClock.DRIFT_MAX.toMillis() ? hybrid + 1 : hybrid;
  }

  /// Loads the catalog and publishes this node's rows, as soon as the node has caught up.
  ///
  /// @param eachSecond runs on the registry's queue, and must not block
  public void startPublishing(Runnable eachSecond) {
    var isRestoring = new AtomicBoolean();
    worker.run(() -> {
      isRestoring.set(parts().registrations().needsRestore());
      String name = catalog.localNode().name();
      parts().registrations().startAnnouncing(parts().reader().read(rows -> rows.services(name)));
    });
    health.announcePresence(false);
    monitor.startRepeating();
    loader.start(isRestoring.get());
    worker.repeat(MAINTENANCE_INTERVAL, this::maintain);
    worker.repeat(MAINTENANCE_INTERVAL, eachSecond);
  }

  /// Applies the limits and `removeAfter` of `next`, and a change to the catalog's local node.
  public void reconfigure(RegistrySettings next) {
    worker.run(() -> {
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

  public HostView hosts() {
    return hosts;
  }

  public MembershipView membership() {
    return loader.membership();
  }

  /// Returns what keeps the catalog from following the tables, or this node from writing its rows.
  public List<Problem> problems() {
    Parts current = parts;
    Problem failure = current == null ? null : current.rows().failure();
    return Stream.concat(Stream.ofNullable(loader.failure()), Stream.ofNullable(failure)).toList();
  }

  /// Configure the result before [#startPublishing], so that the catalog is not ready without them.
  public SqlServices sqlServices() {
    return loader.sqlServices();
  }

  public ForeignRows foreignRows() {
    return foreignRows;
  }

  /// See [CatalogLoader#whenLoaded].
  public CompletableFuture<Void> whenLoaded() {
    return loader.whenLoaded();
  }

  /// Registers all of `definitions`, or nothing.
  ///
  /// @param replaceChecks whether to remove the checks that an instance no longer lists
  public CompletableFuture<?> register(Definitions definitions, boolean replaceChecks) {
    return submit(registrations -> registrations.register(definitions, replaceChecks), false);
  }

  /// Replaces the definitions that come from the configuration and from files.
  ///
  /// @param areAllValid false if a file could not be read
  public CompletableFuture<?> replaceFiles(Definitions definitions, boolean areAllValid) {
    // No sync is needed, because the next start reads the files again.
    return enqueue(registrations -> registrations.replaceFiles(definitions, areAllValid), false);
  }

  /// @param host a node name as the catalog spells it
  public CompletableFuture<?> deregister(String host, String serviceId) {
    return host.equals(catalog.localNode().name())
        ? changeInstance(serviceId, registrations -> registrations.deregister(serviceId))
        : foreignRows.deregister(host, serviceId);
  }

  public CompletableFuture<?> deregisterCheck(String checkId) {
    return submit(registrations -> registrations.deregisterCheck(checkId), false);
  }

  /// @param serviceId empty for the node
  public CompletableFuture<?> setMaintenance(String serviceId, boolean enable, String reason) {
    return changeInstance(
        serviceId, registrations -> registrations.setMaintenance(serviceId, enable, reason));
  }

  private CompletableFuture<Void> changeInstance(String serviceId, Request request) {
    return submit(
        registrations -> {
          Instance listed = catalog.instance(catalog.localNode().name(), serviceId);
          if (listed != null
              && listed.isFromSql()
              && registrations.serviceOfInstance(serviceId) == null) {
            throw ForeignRows.definedByQuery(listed);
          }
          request.apply(registrations);
        },
        true);
  }

  public CompletableFuture<Void> updateTtl(String checkId, Status status, String output) {
    return monitor
        .report(checkId, status, output)
        .thenCompose(
            heartbeat -> withHeartbeatTimeout(deferred.storeHeartbeat(checkId, heartbeat)));
  }

  /// Reports share `written`, so after one timeout the others do not wait for the same stalled write.
  private CompletableFuture<Void> withHeartbeatTimeout(CompletableFuture<Void> written) {
    Timer timer = health.schedule(HEARTBEAT_WAIT, () -> written.complete(null));
    return written.thenRun(() -> timer.cancel());
  }

  /// Returns what clients have registered, with the whole definition of each check.
  public CompletableFuture<Definitions> registeredByClients() {
    return CompletableFuture.supplyAsync(
        () -> parts().registrations().registeredByClients(), worker);
  }

  public @Nullable String serviceOfInstance(String serviceId) {
    return parts().registrations().serviceOfInstance(serviceId);
  }

  public @Nullable String instanceOfCheck(String checkId) {
    return parts().registrations().instanceOfCheck(checkId);
  }

  public @Nullable String latestOutput(String checkId) {
    return monitor.latestOutput(checkId);
  }

  /// Applies a request, and then syncs the file while the rows are written. A request that changes
  /// nothing syncs too, because it may repeat one that is not durable yet.
  ///
  /// @param isAnnounced whether the change takes effect on all nodes without its rows
  private CompletableFuture<Void> submit(Request request, boolean isAnnounced) {
    var applied = new CompletableFuture<Void>();
    CompletableFuture<Void> synced = applied.thenCompose(_ -> fileSync.request());
    Request applyAndSync =
        registrations -> {
          request.apply(registrations);
          applied.complete(null);
        };
    return enqueue(applyAndSync, isAnnounced).thenCompose(_ -> synced);
  }

  private CompletableFuture<Boolean> enqueue(Request request, boolean isAnnounced) {
    if (queued.incrementAndGet() > QUEUED_MAX) {
      queued.decrementAndGet();
      return CompletableFuture.failedFuture(
          new RegistryException(
              Reason.UNAVAILABLE, QUEUED_MAX + " changes are waiting for the disk; try again"));
    }
    var done = new CompletableFuture<Boolean>();
    worker.execute(() -> apply(request, isAnnounced, done));
    return done;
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
              "cannot write to the file of service registrations: " + problem.getMessage()));
    } catch (RegistryException | RuntimeException problem) {
      done.completeExceptionally(problem);
    }
  }

  /// Returns a future that completes `done` normally however it ends, or after [#ANNOUNCED_WAIT].
  private CompletableFuture<Boolean> optionalRows(CompletableFuture<Boolean> done) {
    var written = new CompletableFuture<Boolean>();
    Timer timer = worker.schedule(ANNOUNCED_WAIT, () -> written.complete(false));
    var _ =
        written.whenComplete((_, _) -> {
          timer.cancel();
          done.complete(true);
        });
    return written;
  }

  /// If the request fails here, its row is the second attempt.
  private void onDeregistrationRequest(HealthEntry.DeregistrationRequest request) {
    if (parts != null) {
      var _ = submit(_ -> parts().rows().onDeregistrationRequest(request), true);
    }
  }

  private void removeIfStillCritical(CheckMonitor.Running check) {
    try {
      parts().registrations().removeIfStillCritical(check);
      var _ = fileSync.request();
    } catch (SqliteException _) { // the disk is full or failing, which is no bug
      var _ = worker.schedule(MAINTENANCE_INTERVAL, () -> removeIfStillCritical(check));
    }
  }

  private void flush() {
    if (parts != null) {
      parts().rows().flush();
    }
  }

  private void maintain() {
    if (parts().rows().needsRetry()) {
      parts().rows().flush();
    } else if (catalog.isReady()) {
      foreignRows.removeFailedNodes(settings.removeAfter());
    }
  }

  private Parts parts() {
    return Objects.requireNonNull(parts);
  }

  /// Stops the checks, and announces a restart. The rows stay, and peers probe the instances. Call [#close] next.
  ///
  /// @return completes when the last results are written, if the database allows it
  public CompletableFuture<Boolean> stop() {
    monitor.stopForRestart(settings.restartMax());
    return CompletableFuture.supplyAsync(this::writeLast, worker).thenCompose(written -> written);
  }

  private CompletableFuture<Boolean> writeLast() {
    if (parts == null) {
      return CompletableFuture.completedFuture(true);
    }
    deferred.flush();
    return parts().rows().writeLast();
  }

  @Override
  public void close() {
    syncQueue.close(() -> {});
    worker.close(() -> {
      Parts current = parts;
      if (current != null) {
        current.registrations().close();
        current.reader().close();
      }
    });
    loader.close();
    health.close();
    hosts.close();
  }
}
