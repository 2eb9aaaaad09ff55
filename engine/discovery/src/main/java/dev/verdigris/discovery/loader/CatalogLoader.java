package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.Problem;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Event;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import dev.verdigris.swim.MemberView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Fills the catalog once this node has caught up or has tried for long enough, and then applies each change of the tables to
/// it. The public methods are thread-safe.
public final class CatalogLoader implements AutoCloseable {
  private static final System.Logger LOG = Environment.logger(CatalogLoader.class);

  /// The interval at which round-trip times are refreshed and a failed load is retried.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /// While no member comes or goes, the member list is read only for its round-trip times. A large
  /// cluster skips one poll between two readings for this many members.
  private static final int MEMBERS_PER_SKIPPED_POLL = 100;

  /// How long a starting node tries to catch up before it serves its stored catalog. Lookups wait too.
  private static final Duration CATCH_UP_WAIT_MAX = Duration.ofSeconds(2);

  /// How long a node that has caught up waits to hear of the catalog's nodes. A new node learns the
  /// members gradually, and would otherwise report the missing ones as failed.
  private static final Duration MEMBERS_WAIT_MAX = Duration.ofSeconds(2);

  /// How long a node that has restarted waits for evidence that its own instances work, for its first tests, and for the
  /// results that its peers have announced but not stored. It would otherwise begin with wrong answers.
  private static final Duration EVIDENCE_WAIT_MAX = Duration.ofSeconds(1);

  private static final Duration EVIDENCE_POLL_INTERVAL = Duration.ofMillis(20);

  /// A catalog that does not fit is loaded again after this time, plus 20 times that of its last load.
  private static final Duration RELOAD_DELAY = Duration.ofSeconds(5);

  /// Receives events on the loader's thread. The methods must not block.
  public interface Listener {
    /// The catalog is complete, or has been read again because changes were lost.
    void loaded();

    /// Rows under this node's name were written, by this node or by another.
    void ownRowsTouched(List<CatalogKey> keys);

    /// The set of active members has changed.
    void membershipChanged();
  }

  private final Environment node;
  private final MemoryCatalog catalog;
  private final TaskQueue worker;
  private final Runnable wakeForRows;
  private final Runnable wakeForMembers;
  private final HealthTracker health;
  private final Map<String, ActorId> owners = new HashMap<>();
  private final KeptNodes kept;
  private final LateDeregistrations late;
  private final SqlServices sqlServices;
  private final AtomicBoolean hasMembershipChanged = new AtomicBoolean(true);

  private final Listener listener;
  private volatile Map<ActorId, NodeAddress> activeAddresses = Map.of();
  private volatile @Nullable Problem failure;
  private volatile @Nullable Problem overflow;
  private volatile boolean mayHaveImportedTables = true;

  private @Nullable CatalogReader reader;
  private CatalogStore.@Nullable Changes changes;

  /// The members in any state. Empty once the catalog is served.
  private Set<ActorId> knownActors = Set.of();

  private Map<String, Long> storedDownNodes = Map.of();
  private boolean hasImportedTables;
  private boolean isAnnounced;
  private boolean hasWaitedToCatchUp;
  private boolean hadStoredCatalog;
  private int pollsToSkip;
  private long firstLoadNanos;
  private long reloadAtNanos;

  public CatalogLoader(
      Environment node, MemoryCatalog catalog, HealthTracker health, Listener listener) {
    this.health = health;
    this.node = node;
    this.catalog = catalog;
    this.listener = listener;
    kept = new KeptNodes(node, catalog, health);
    late = new LateDeregistrations(node, catalog);
    worker = node.newQueue("discovery-catalog");
    wakeForRows = worker.coalescing(() -> guarded(this::applyTableChanges));
    wakeForMembers = worker.coalescing(() -> guarded(this::poll));
    sqlServices = new SqlServices(node, catalog, health, wakeForMembers);
  }

  /// @param isRestoring whether the node takes its registrations from the rows, which it should not do
  ///     from those of a backup
  public void start(boolean isRestoring) {
    worker.run(() -> {
      reader = new CatalogReader(node.store().openReader());
      storedDownNodes = reader.read(CatalogRows::downNodes);
      // Later, the row may be the first of a partial sync.
      hadStoredCatalog = !isRestoring && node.hasEverCaughtUp() && hasOwnRow();
    });
    node.followMembership(
        (_, _) -> {},
        event -> {
          if (event instanceof Event.MemberUp || event instanceof Event.MemberDown) {
            hasMembershipChanged.set(true);
            wakeForMembers.run();
          }
        });
    node.followCatchUp(wakeForMembers);
    worker.repeat(POLL_INTERVAL, wakeForMembers);
    Duration remaining = CATCH_UP_WAIT_MAX.minus(node.sinceCatchUpBegan());
    var _ =
        worker.schedule(
            remaining.isNegative() ? Duration.ZERO : remaining, this::stopWaitingToCatchUp);
  }

  private void stopWaitingToCatchUp() {
    hasWaitedToCatchUp = true;
    wakeForMembers.run();
  }

  public MembershipView membership() {
    var failures = health.failures();
    return new MembershipView(
        activeAddresses, failures.downSince(), failures.isIsolated() || !node.isCaughtUp());
  }

  /// Returns false if the tables of Consul sync were absent at the last poll.
  public boolean mayHaveImportedTables() {
    return mayHaveImportedTables;
  }

  /// Returns why the catalog cannot follow the tables, or null if it can.
  public @Nullable Problem failure() {
    Problem own = failure == null ? overflow : failure;
    return own == null ? sqlServices.overflow() : own;
  }

  public SqlServices sqlServices() {
    return sqlServices;
  }

  /// The result completes when the catalog shows the committed state of these rows.
  public CompletableFuture<Void> refresh(Collection<CatalogKey> keys) {
    return CompletableFuture.runAsync(
        () -> {
          if (changes != null) {
            guarded(() -> edit(importer -> importer.load(keys, Set.of())));
          }
        },
        worker);
  }

  /// Runs a query on one snapshot. It does not wait for the writer.
  public <T> CompletableFuture<T> read(Function<CatalogRows, T> query) {
    return CompletableFuture.supplyAsync(() -> reader().read(query), worker);
  }

  /// The result completes when the catalog shows the changes that the store has reported so far.
  public CompletableFuture<Void> whenLoaded() {
    return CompletableFuture.runAsync(() -> guarded(this::applyTableChanges), worker);
  }

  /// After any failure, keys may have been lost, so everything is read again.
  private void guarded(Runnable work) {
    try {
      work.run();
    } catch (SqliteException | StoreException | UncheckedIOException problem) {
      if (failure == null) {
        LOG.log(Level.ERROR, "cannot read the catalog, will retry reason={0}", problem.toString());
        failure =
            new Problem(
                node.unixMillis(), "the discovery catalog cannot be read: " + problem.getMessage());
      }
      unsubscribe();
    } catch (RuntimeException bug) {
      unsubscribe();
      throw bug;
    }
  }

  private void poll() {
    if (!hasCurrentData()) {
      return;
    }
    boolean readsMembers =
        hasMembershipChanged.getAndSet(false) || !isAnnounced || pollsToSkip-- == 0;
    Map<ActorId, MemberView> members = readsMembers ? readMembers() : Map.of();
    boolean hasTables = reader().read(CatalogRows::hasImportedTables);
    mayHaveImportedTables = hasTables;
    long now = node.now().nanos();
    if (changes == null
        || hasTables != hasImportedTables
        || (overflow != null && now - reloadAtNanos > 0)) {
      hasImportedTables = hasTables;
      loadAll();
      reloadAtNanos = now + RELOAD_DELAY.toNanos() + 20 * (node.now().nanos() - now);
    }
    loadDeferred();
    if (catalog.hasAllRegistrations()) {
      overflow = null;
    } else if (overflow == null) {
      overflow = new Problem(node.unixMillis(), Catalog.INCOMPLETE);
      LOG.log(Level.ERROR, "lookups of some services fail reason={0}", Catalog.INCOMPLETE);
    }
    if (readsMembers) {
      updateRoundTrips(members);
    }
    startServingIfInformed();
  }

  /// Reads the rows whose effect depends on time.
  private void loadDeferred() {
    List<CatalogKey> due = late.due();
    for (List<CatalogKey> keys : List.of(kept.keys(), due)) {
      if (!keys.isEmpty()) {
        edit(importer -> importer.load(keys, Set.of()));
      }
    }
    late.remove(due);
  }

  private void startServingIfInformed() {
    long waitedNanos = node.now().nanos() - firstLoadNanos;
    boolean mayHearOfMembers = waitedNanos <= MEMBERS_WAIT_MAX.toNanos() && node.isCaughtUp();
    if (isAnnounced || sqlServices.isLoading() || (mayHearOfMembers && !knowsAllOwners())) {
      return;
    }
    if (waitedNanos <= EVIDENCE_WAIT_MAX.toNanos()
        && (health.awaitsOwnEvidence()
            || health.hasUnreachableHost()
            || (node.isCaughtUp() && health.awaitsLogs()))) {
      var _ = worker.schedule(EVIDENCE_POLL_INTERVAL, this::startServingIfInformed);
    } else {
      isAnnounced = true;
      knownActors = Set.of();
      health.startServing(storedDownNodes);
      listener.loaded();
    }
  }

  /// A node that cannot catch up quickly may serve the cluster's catalog from an earlier run. A catalog that
  /// it had before it joined, or got from a backup, must wait for the catch-up timeout. An empty one is never served.
  private boolean hasCurrentData() {
    return firstLoadNanos != 0
        || node.isCaughtUp()
        || (hadStoredCatalog && hasWaitedToCatchUp)
        || (node.isReady() && hasOwnRow());
  }

  private boolean hasOwnRow() {
    return reader().read(rows -> rows.node(catalog.localNode().name()) != null);
  }

  private boolean knowsAllOwners() {
    return owners.entrySet().stream()
        .allMatch(each ->
            each.getKey().equals(catalog.localNode().name())
                || knownActors.contains(each.getValue())
                || storedDownNodes.containsKey(each.getKey()));
  }

  /// @return the other active members
  private Map<ActorId, MemberView> readMembers() {
    List<MemberView> all = node.members();
    pollsToSkip = all.size() / MEMBERS_PER_SKIPPED_POLL;
    var active = new HashMap<ActorId, MemberView>();
    var addresses = new HashMap<ActorId, NodeAddress>();
    var known = new HashSet<ActorId>();
    for (MemberView each : all) {
      ActorId actor = each.identity().actor();
      known.add(actor);
      if (each.liveness().isActive() && !actor.equals(node.actor())) {
        active.put(actor, each);
        addresses.put(actor, each.identity().address());
      }
    }
    knownActors = isAnnounced ? Set.of() : known;
    if (!addresses.equals(activeAddresses)) {
      activeAddresses = addresses;
      listener.membershipChanged();
    }
    return active;
  }

  private void loadAll() {
    unsubscribe();
    try {
      changes = node.store().subscribe(hasImportedTables, wakeForRows);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem.getMessage(), problem);
    }
    edit(RowImporter::loadAll);
    failure = null;
    if (firstLoadNanos == 0) {
      firstLoadNanos = node.now().nanos() | 1;
      sqlServices.start();
    } else if (isAnnounced) {
      listener.loaded();
    }
    wakeForRows.run();
  }

  private void applyTableChanges() {
    if (changes == null) {
      return;
    }
    CatalogStore.Batch batch = changes.take();
    if (batch == null) {
      unsubscribe();
      wakeForMembers.run();
    } else if (!batch.keys().isEmpty() || !batch.importedNodes().isEmpty()) {
      edit(importer -> importer.load(batch.keys(), batch.importedNodes()));
      String self = catalog.localNode().name();
      List<CatalogKey> own = batch.keys().stream().filter(key -> key.node().equals(self)).toList();
      if (!own.isEmpty()) {
        listener.ownRowsTouched(own);
      }
    }
  }

  private void edit(Consumer<RowImporter> work) {
    reader()
        .read(rows -> {
          work.accept(
              new RowImporter(rows, catalog, health, owners, kept, late, hasImportedTables));
          return true;
        });
  }

  private void updateRoundTrips(Map<ActorId, MemberView> members) {
    var roundTrips = new HashMap<String, Long>();
    owners.forEach((name, actor) -> {
      MemberView member = members.get(actor);
      Duration distance = member == null ? null : member.distance();
      if (distance != null) {
        roundTrips.put(name, Math.max(1, distance.toNanos()));
      }
    });
    catalog.setRoundTrips(roundTrips);
  }

  private CatalogReader reader() {
    return Objects.requireNonNull(reader);
  }

  private void unsubscribe() {
    if (changes != null) {
      changes.close();
      changes = null;
    }
  }

  @Override
  public void close() {
    sqlServices.close();
    worker.close(() -> {
      unsubscribe();
      if (reader != null) {
        reader.close();
      }
    });
  }
}
