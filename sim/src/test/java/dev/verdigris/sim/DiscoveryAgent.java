package dev.verdigris.sim;

import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.Probes;
import dev.verdigris.discovery.environment.ResultListener;
import dev.verdigris.discovery.healthtracker.HostMonitor;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.LocalRegistry;
import dev.verdigris.discovery.registry.RegistrySettings;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.healthprotocol.HealthLimits;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.StoreException;
import dev.verdigris.swim.MemberView;
import dev.verdigris.time.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs a production [LocalRegistry] or [HostMonitor] in one simulated process, as the discovery component of the
/// server does, and is its [Environment].
final class DiscoveryAgent implements Environment, CatalogStore {
  static final Duration KEEP_UNSUPERVISED = Duration.ofMinutes(10);
  static final Duration RESTART_GRACE = Duration.ofSeconds(30);

  /// The application's own table, whose rows become instances if [DiscoveryHost#hasSqlServices].
  static final String MACHINES = "machines";

  static final String MACHINES_SCHEMA =
      """
      CREATE TABLE machines (
        host TEXT NOT NULL, id TEXT NOT NULL, app TEXT, ip TEXT, port INTEGER, status TEXT,
        PRIMARY KEY (host, id));
      """;

  private static final String MACHINES_QUERY =
      "SELECT app AS service, id, host, ip AS address, port, status FROM machines";

  private static final Duration WORKER_TIMEOUT = Duration.ofSeconds(10);

  /// Larger clusters skip the expensive invariants, whose cost grows with the square of the size.
  private static final int CHECKED_HOSTS_MAX = 20;

  /// Between this size and that, they are checked after some of the steps.
  private static final int ALWAYS_CHECKED_HOSTS_MAX = 10;

  private static final RegistrySettings SETTINGS =
      new RegistrySettings(
          1_000,
          1_000,
          Duration.ofHours(72),
          Duration.ofMinutes(1),
          KEEP_UNSUPERVISED,
          RESTART_GRACE);

  /// The catalog's tables on one host.
  interface Database {
    Connection connection();

    long hybridMillis();

    /// Completes and returns `result`. Writes nothing if that has timed out before its turn.
    <T> CompletableFuture<T> write(
        SimProcess process, CompletableFuture<T> result, Transaction<T> work);

    CompletableFuture<Boolean> replaceLocalRows(
        SimProcess process, LocalTable table, List<List<@Nullable Object>> rows);

    Changes subscribe(Runnable wake);

    /// Runs `wake` whenever rows of `machines` may have changed, until the process ends.
    void followMachines(Runnable wake);
  }

  final SimProcess process;
  final MemoryCatalog catalog;
  final LocalRegistry registry;
  final DiscoveryProbes probes;

  /// Null on a host with discovery. Otherwise it runs in place of [#registry].
  private final @Nullable HostMonitor monitor;

  /// The registry's queue waits for the disk until this moment.
  long diskStalledUntilNanos;

  /// No sync ends before this moment, although writes reach the page cache.
  long syncStalledUntilNanos;

  boolean isSyncFailing;

  private final DiscoveryCluster cluster;
  private final DiscoveryHost host;
  private final Database database;
  private final Schedule schedule;
  private final RandomGenerator random;
  private final List<DiscoveryQueue> queues = new ArrayList<>();
  private final DiscoveryQueue io;
  private final List<Consumer<Event>> membershipListeners = new ArrayList<>();
  private final List<Runnable> catchUpListeners = new ArrayList<>();
  private final Connection registrations = Connection.openMemory();
  private Consumer<HealthPacket> receiver = _ -> {};
  private boolean hasStoppedWaiting;
  private int steps;
  private boolean areRegistrationsWritable = true;

  DiscoveryAgent(DiscoveryCluster cluster, DiscoveryHost host, Database database) {
    this.cluster = cluster;
    this.host = host;
    this.database = database;
    process = Objects.requireNonNull(host.machine.process());
    schedule = cluster.world.schedule;
    random =
        cluster.world.seededRandom.stream(
            "discovery " + host.name + " " + host.machine.processCount);
    if (host.registrationFile.length > 0) {
      registrations.deserialize(host.registrationFile);
    }
    io = newQueue("io");
    probes = new DiscoveryProbes(cluster, host, io);
    catalog =
        new MemoryCatalog(Node.of(host.name, host.address), this::unixMillis, this::reportBug);
    registry = new LocalRegistry(this, catalog, SETTINGS);
    monitor = host.hasDiscovery ? null : new HostMonitor(this, KEEP_UNSUPERVISED);
  }

  HostView view() {
    return monitor == null ? registry.hosts() : monitor.hosts();
  }

  boolean isServing() {
    return monitor == null ? catalog.isReady() : view().isReady();
  }

  boolean isIsolated() {
    return (monitor == null ? registry.health() : monitor.health()).failures().isIsolated();
  }

  void start(Definitions files) {
    if (monitor != null) {
      monitor.start();
      return;
    }
    registry.start();
    CompletableFuture<?> applied = registry.replaceFiles(files, true);
    queues.forEach(queue -> queue.run(() -> {}));
    if (!applied.isDone() || applied.isCompletedExceptionally()) {
      throw new AssertionError("the definition files were not applied: " + applied);
    }
    if (host.hasSqlServices) {
      registry.sqlServices().configure(Map.of(MACHINES, MACHINES_QUERY));
    }
    registry.startPublishing(() -> {});
  }

  /// Writes a row of `machines` for this host, as its worker would.
  CompletableFuture<Boolean> putMachine(Service machine, Status status) {
    return execute(
        "INSERT INTO machines VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT (host, id) DO UPDATE SET app ="
            + " excluded.app, ip = excluded.ip, port = excluded.port, status = excluded.status",
        host.name,
        machine.id(),
        machine.name(),
        machine.address(),
        machine.port(),
        status.label());
  }

  CompletableFuture<Boolean> deleteMachine(String id) {
    return execute("DELETE FROM machines WHERE host = ? AND id = ?", host.name, id);
  }

  private CompletableFuture<Boolean> execute(String sql, Object... parameters) {
    return write(
        WORKER_TIMEOUT,
        rows -> {
          rows.execute(sql, parameters);
          return true;
        });
  }

  /// Ends the process. Only the file of registrations survives.
  void kill() {
    queues.forEach(DiscoveryQueue::discardTasks);
    registry.health().close(); // returns the memory of its logs to the plan of this JVM
    if (monitor != null) {
      monitor.health().close();
    }
    queues.forEach(DiscoveryQueue::kill);
    host.registrationFile = registrations.serialize();
    registrations.close();
  }

  boolean canWriteRegistrations() {
    return areRegistrationsWritable && diskStalledUntilNanos <= schedule.elapsedNanos();
  }

  void setRegistrationsWritable(boolean isWritable) {
    areRegistrationsWritable = isWritable;
    registrations.exec("PRAGMA query_only = " + !isWritable);
  }

  /// Runs a request or a callback as soon as the process has the CPU.
  void submit(Runnable task) {
    io.execute(task);
  }

  void onPacket(HealthPacket packet) {
    submit(() -> receiver.accept(packet));
  }

  void onEvent(Event event) {
    if (event instanceof Event.CaughtUp || event instanceof Event.CatchUpTimedOut) {
      hasStoppedWaiting = true;
      catchUpListeners.forEach(Runnable::run);
    } else {
      membershipListeners.forEach(listener -> listener.accept(event));
    }
  }

  /// Returns whether a lookup of an instance's service includes it.
  boolean returns(DiscoveryInstance instance) {
    return instance.isIn(lookUp(instance.service));
  }

  List<Instance> lookUp(String service) {
    return catalog.service(service).available(null, false);
  }

  @Override
  public ActorId actor() {
    return host.machine.actor;
  }

  @Override
  public NodeAddress gossipAddress() {
    return host.machine.address;
  }

  @Override
  public String bootId() {
    return host.name + " boot " + host.boots;
  }

  @Override
  public void restoreMembers(List<MemberUpdate> members) {
    process.handle(new Input.RestoreMembers(members));
  }

  @Override
  public Moment now() {
    return schedule.now();
  }

  @Override
  public long unixMillis() {
    return host.machine.unixNanos() / 1_000_000;
  }

  @Override
  public long hybridMillis() {
    return database.hybridMillis();
  }

  @Override
  public RandomGenerator newRandom() {
    return new SplittableRandom(random.nextLong());
  }

  @Override
  public DiscoveryQueue newQueue(String name) {
    var queue =
        new DiscoveryQueue(
            schedule,
            random,
            () -> Math.max(host.machine.pausedUntilNanos, waitsForDiskUntilNanos(name)),
            this::reportBug);
    queues.add(queue);
    return queue;
  }

  private long waitsForDiskUntilNanos(String queue) {
    return switch (queue) {
      case "discovery-registry" -> diskStalledUntilNanos;
      case "discovery-sync" -> Math.max(diskStalledUntilNanos, syncStalledUntilNanos);
      default -> 0;
    };
  }

  @Override
  public CatalogStore store() {
    return this;
  }

  @Override
  public Probes probes() {
    return probes;
  }

  @Override
  public List<MemberView> members() {
    return process.members();
  }

  @Override
  public int localHealthScore() {
    return process.stats().swim().health();
  }

  @Override
  public void followMembership(
      BiConsumer<Identity, List<MemberView>> initial, Consumer<Event> listener) {
    initial.accept(process.self(), members());
    membershipListeners.add(listener);
  }

  @Override
  public boolean isCaughtUp() {
    return process.isCaughtUp();
  }

  @Override
  public boolean isUnableToApply() {
    return process.isUnableToApply();
  }

  @Override
  public Duration sinceCatchUpBegan() {
    return Duration.ZERO; // discovery asks when it starts, which is together with the process
  }

  @Override
  public boolean isReady() {
    return hasStoppedWaiting || isCaughtUp();
  }

  @Override
  public void followCatchUp(Runnable listener) {
    catchUpListeners.add(listener);
    if (isReady()) {
      listener.run();
    }
  }

  @Override
  public void sendHealth(NodeAddress to, HealthPacket packet) {
    cluster.sendHealth(host, to, packet);
  }

  @Override
  public void setHealthReceiver(Consumer<HealthPacket> newReceiver) {
    receiver = newReceiver;
  }

  @Override
  public void reportNameConflict(@Nullable String message) {
    if (message != null) {
      reportBug(new AssertionError(message));
    }
  }

  @Override
  public boolean checksAllInvariants() {
    int size = cluster.hosts.size();
    return size <= ALWAYS_CHECKED_HOSTS_MAX || (size <= CHECKED_HOSTS_MAX && ++steps % size == 0);
  }

  @Override
  public HealthLimits healthLimits() {
    return cluster.thresholds.health;
  }

  @Override
  public void reportBug(Throwable failure) {
    cluster.bugs.add(new AssertionError(host + " reported a bug: " + failure, failure));
  }

  @Override
  public Connection openReader() {
    return database.connection();
  }

  @Override
  public <T> T read(Function<CatalogRows, T> query) {
    return query.apply(new CatalogRows(database.connection()::cached));
  }

  @Override
  public Connection openRegistrations() {
    return registrations;
  }

  @Override
  public void syncRegistrations() throws IOException {
    if (isSyncFailing) {
      throw new IOException("Input/output error");
    }
    host.syncedRegistrationFile = registrations.serialize();
  }

  @Override
  public void syncRows() {} // the simulated database loses no commit

  @Override
  public <T> CompletableFuture<T> write(Duration timeout, Transaction<T> transaction) {
    var result = new CompletableFuture<T>();
    var _ =
        io.schedule(
            timeout,
            () -> {
              if (!result.isDone()) {
                result.completeExceptionally(
                    new StoreException(StoreException.Reason.DEADLINE, "the writer is busy"));
              }
            });
    return database.write(process, result, transaction);
  }

  @Override
  public CompletableFuture<Boolean> replaceLocalRows(
      LocalTable table, List<List<@Nullable Object>> rows) {
    return database.replaceLocalRows(process, table, rows);
  }

  @Override
  public Changes subscribe(boolean includesImported, Runnable wake) {
    return database.subscribe(wake);
  }

  @Override
  public Follower follow(String sql, ResultListener listener) {
    var query = new DiscoveryLiveQuery(database.connection(), sql, listener, newQueue("live"));
    database.followMachines(query.wake);
    query.wake.run();
    return query;
  }
}
