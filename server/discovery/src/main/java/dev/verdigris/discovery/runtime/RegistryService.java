package dev.verdigris.discovery.runtime;

import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.checks.NetworkProbes;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.environment.Probes;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.discovery.loader.MembershipView;
import dev.verdigris.discovery.loader.SqlServices;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.LocalRegistry;
import dev.verdigris.discovery.registry.Registry;
import dev.verdigris.discovery.registry.RegistryCounters;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.discovery.registry.RegistrySettings;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.WaitFailedException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a [LocalRegistry] on a real node, and lets threads wait for its results. Thread-safe.
public final class RegistryService implements Registry, AutoCloseable {
  /// Longer than one attempt to write the rows, whose failure gives the better message.
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  /// How long a stopping node waits for its last rows.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final NodeContext node;
  private final MemoryCatalog catalog;
  private final Path file;
  private final BugReporter bugs;
  private final NetworkProbes probes;
  private final LocalRegistry registry;
  private final ExternalChecks externalChecks;
  private final Runnable shutdown;

  /// The requests whose callers are waiting, so that closing can release them.
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

  private volatile boolean isClosed;

  /// @param file the SQLite file that stores what clients have registered
  /// @param authorities the CAs that probes trust; empty for those of the host
  /// @param shutdown stops the process after this node has left
  public RegistryService(
      NodeContext node,
      String release,
      MemoryCatalog catalog,
      RegistrySettings settings,
      Path file,
      List<X509Certificate> authorities,
      BugReporter bugs,
      Runnable shutdown) {
    this.node = node;
    this.catalog = catalog;
    this.file = file;
    this.bugs = bugs;
    this.shutdown = shutdown;
    probes = new NetworkProbes(authorities);
    registry =
        new LocalRegistry(
            new NodeEnvironment(node, release, new NodeStore(node, file), probes, bugs),
            catalog,
            settings);
    externalChecks = new ExternalChecks(catalog, this, authorities, settings, bugs);
  }

  /// See [LocalRegistry#start].
  public void start() throws IOException {
    try {
      registry.start();
    } catch (UncheckedIOException | SqliteException problem) {
      throw new IOException(
          "cannot read the service registrations in %s: %s; if the file is damaged, delete it, and the node restores them from the cluster"
              .formatted(file, problem.getMessage()),
          problem);
    }
  }

  /// See [LocalRegistry#startPublishing].
  public void startPublishing() {
    registry.startPublishing(externalChecks::poll);
  }

  public void reconfigure(RegistrySettings next) {
    registry.reconfigure(next);
  }

  public RegistryCounters counters() {
    return registry.counters();
  }

  public HealthTracker health() {
    return registry.health();
  }

  public SqlServices sqlServices() {
    return registry.sqlServices();
  }

  public Probes probes() {
    return probes;
  }

  public HostView hosts() {
    return registry.hosts();
  }

  public MembershipView membership() {
    return registry.membership();
  }

  /// Returns what keeps the catalog from following the tables, or this node from writing its rows.
  public List<HealthProblem> problems() {
    return Stream.concat(
            bugs.problems().stream(),
            registry.problems().stream()
                .map(each ->
                    new HealthProblem(Instant.ofEpochMilli(each.sinceMillis()), each.reason())))
        .toList();
  }

  /// Registers all of `definitions`, or nothing. Checks that an instance no longer lists are removed.
  public void registerAll(Definitions definitions) throws RegistryException {
    await(registry.register(definitions, true));
  }

  /// See [LocalRegistry#registeredByClients].
  public Definitions registeredByClients() throws RegistryException {
    CompletableFuture<Definitions> request = registry.registeredByClients();
    await(request);
    return request.join();
  }

  /// See [LocalRegistry#replaceFiles].
  public void replaceFiles(Definitions definitions, boolean areAllValid) throws RegistryException {
    await(registry.replaceFiles(definitions, areAllValid));
  }

  /// Stores the result of an external check, unless the check has been removed or redefined.
  void updateExternalCheck(String host, Check probed, Status status, String output)
      throws RegistryException {
    await(registry.foreignRows().updateExternalCheck(host, probed, status, output));
  }

  @Override
  public void register(ServiceDefinition definition, boolean replaceChecks)
      throws RegistryException {
    await(registry.register(new Definitions(List.of(definition), List.of()), replaceChecks));
  }

  @Override
  public void deregister(String host, String serviceId) throws RegistryException {
    await(registry.deregister(canonical(host), serviceId));
  }

  @Override
  public void registerCheck(CheckDefinition definition) throws RegistryException {
    await(registry.register(new Definitions(List.of(), List.of(definition)), false));
  }

  @Override
  public void deregisterCheck(String checkId) throws RegistryException {
    await(registry.deregisterCheck(checkId));
  }

  @Override
  public CompletableFuture<Void> updateTtlAsync(String checkId, Status status, String output) {
    return track(registry.updateTtl(checkId, status, output));
  }

  @Override
  public @Nullable String serviceOfInstance(String serviceId) {
    return registry.serviceOfInstance(serviceId);
  }

  @Override
  public @Nullable String instanceOfCheck(String checkId) {
    return registry.instanceOfCheck(checkId);
  }

  @Override
  public @Nullable String latestOutput(String checkId) {
    return registry.latestOutput(checkId);
  }

  @Override
  public void setServiceMaintenance(String serviceId, boolean enable, String reason)
      throws RegistryException {
    if (serviceId.isEmpty()) {
      throw new RegistryException(Reason.INVALID, "the service ID is empty");
    }
    await(registry.setMaintenance(serviceId, enable, reason));
  }

  @Override
  public void setNodeMaintenance(boolean enable, String reason) throws RegistryException {
    await(registry.setMaintenance("", enable, reason));
  }

  @Override
  public void registerExternal(
      Node host, boolean keepNode, @Nullable Service service, List<Check> checks)
      throws RegistryException {
    await(registry.foreignRows().registerExternal(host, keepNode, service, checks));
  }

  @Override
  public void deregisterExternalCheck(String host, String checkId) throws RegistryException {
    await(registry.foreignRows().deregisterExternalCheck(canonical(host), checkId));
  }

  @Override
  public void deregisterNode(String host) throws RegistryException {
    await(registry.foreignRows().deregisterNode(canonical(host)));
  }

  @Override
  public void catchUp(Duration timeout) {
    try {
      node.positions().awaitSync(Deadline.after(timeout));
      long end = System.nanoTime() + timeout.toNanos();
      if (node.liveQueries().awaitUpdates(() -> System.nanoTime() - end > 0)) {
        registry.whenLoaded().get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (WaitFailedException | NodeStoppingException | TimeoutException _) {
      // The catalog shows what this node has.
    } catch (ExecutionException failed) {
      bugs.accept(Objects.requireNonNull(failed.getCause()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Set<String> leftNodes() {
    return health().leftNodes();
  }

  @Override
  public void leave() throws RegistryException {
    try {
      health().announcePresence(true);
      shutdown.run();
    } catch (NodeStoppingException _) {
      throw stopping();
    } catch (IllegalStateException embedded) {
      health().announcePresence(false);
      throw new RegistryException(Reason.INVALID, String.valueOf(embedded.getMessage()));
    }
  }

  /// Returns a node name as the catalog spells it.
  private String canonical(String host) {
    NodeView known = catalog.node(host);
    return known == null ? host : known.name();
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  private <T> CompletableFuture<T> track(CompletableFuture<T> request) {
    pending.add(request);
    if (isClosed) {
      request.completeExceptionally(stopping());
    }
    return request.whenComplete((_, _) -> pending.remove(request));
  }

  private void await(CompletableFuture<?> request) throws RegistryException {
    try {
      track(request).get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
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
      } else if (failed.getCause() instanceof NodeStoppingException) {
        throw stopping();
      }
      bugs.accept(Objects.requireNonNull(failed.getCause()));
      throw new IllegalStateException("the registration failed", failed);
    }
  }

  private static RegistryException stopping() {
    return new RegistryException(Reason.UNAVAILABLE, "the node is stopping");
  }

  /// Stops the checks, and writes their last results if the database allows it.
  @Override
  public void close() {
    isClosed = true;
    var _ =
        registry
            .stop()
            .exceptionally(_ -> false) // the next start writes the rows
            .completeOnTimeout(false, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    registry.close();
    pending.forEach(done -> done.completeExceptionally(stopping()));
    externalChecks.close();
    probes.close();
  }
}
