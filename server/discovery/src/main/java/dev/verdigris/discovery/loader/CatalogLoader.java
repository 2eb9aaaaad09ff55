package dev.verdigris.discovery.loader;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.concurrent.Worker;
import dev.verdigris.discovery.health.HealthTracker;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.protocol.Event;
import dev.verdigris.swim.MemberView;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fills the catalog once this node has caught up, and then applies each change of the tables to
/// it. The public methods are thread-safe.
public final class CatalogLoader implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(CatalogLoader.class);

  /// The interval at which round-trip times are refreshed and a failed load is retried.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /// How long a node that has caught up waits to hear of the catalog's nodes. A new node learns the
  /// members gradually, and would otherwise report the missing ones as failed.
  private static final Duration MEMBERS_WAIT_MAX = Duration.ofSeconds(2);

  /// A catalog that does not fit is loaded again after this time, plus 20 times that of its last load.
  private static final Duration RELOAD_DELAY = Duration.ofSeconds(5);

  /// The local health score (0 to 8) from which this node distrusts its own verdicts.
  private static final int FAILING_PROBES_SCORE = 6;

  /// Receives events on the loader's thread. The methods must not block.
  public interface Listener {
    /// The catalog is complete, or has been read again because changes were lost.
    void loaded();

    /// Rows under this node's name were written, by this node or by another.
    void ownRowsTouched(List<CatalogKey> keys);

    /// The set of active members has changed.
    void membershipChanged();
  }

  private final NodeContext node;
  private final MemoryCatalog catalog;
  private final Worker worker = new Worker("discovery-catalog");
  private final Runnable wakeForRows = worker.coalescing(() -> guarded(this::applyTableChanges));
  private final Runnable wakeForMembers = worker.coalescing(() -> guarded(this::poll));
  private final HealthTracker health;
  private final Map<String, ActorId> owners = new HashMap<>();

  private final Listener listener;
  private volatile Map<ActorId, InetSocketAddress> activeAddresses = Map.of();
  private volatile @Nullable HealthProblem failure;
  private volatile @Nullable HealthProblem overflow;

  private @Nullable CatalogReader reader;
  private @Nullable TableChanges changes;
  private Map<ActorId, MemberView> members = Map.of();
  private Set<ActorId> knownActors = Set.of();
  private Map<String, Long> storedDownNodes = Map.of();
  private boolean hasImportedTables;
  private boolean isAnnounced;
  private long firstLoadNanos;
  private long reloadAtNanos;

  public CatalogLoader(
      NodeContext node, MemoryCatalog catalog, HealthTracker health, Listener listener) {
    this.health = health;
    this.node = node;
    this.catalog = catalog;
    this.listener = listener;
  }

  public void start() {
    worker.run(
        () -> {
          reader = new CatalogReader(node.store());
          storedDownNodes = reader.read(CatalogRows::downNodes);
        });
    node.addMembershipListener(
        event -> {
          if (event instanceof Event.MemberUp || event instanceof Event.MemberDown) {
            wakeForMembers.run();
          }
        });
    node.catchUp().whenReady(wakeForMembers);
    node.catchUp().whenCaughtUp(wakeForMembers);
    worker.repeat(POLL_INTERVAL, wakeForMembers);
  }

  public MembershipView membership() {
    var failures = health.failures();
    return new MembershipView(
        activeAddresses,
        failures.downSince(),
        failures.isIsolated() || !node.catchUp().isCaughtUp());
  }

  /// Returns why the catalog cannot follow the tables, or null if it can.
  public @Nullable HealthProblem failure() {
    return failure == null ? overflow : failure;
  }

  /// Returns when the catalog shows the committed state of these rows.
  public void refresh(Collection<CatalogKey> keys) {
    worker.run(
        () -> {
          if (changes != null) {
            guarded(() -> edit(importer -> importer.load(keys, Set.of())));
          }
        });
  }

  /// Returns when the catalog shows the transactions that have committed here, or after `timeout`.
  public void awaitLoaded(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    if (node.liveQueries().awaitUpdates(() -> System.nanoTime() - end > 0)) {
      var loaded = new CountDownLatch(1);
      worker.execute(
          () -> {
            guarded(this::applyTableChanges);
            loaded.countDown();
          });
      var _ = loaded.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private void guarded(Runnable work) {
    try {
      work.run();
    } catch (NodeStoppingException stopping) {
      throw stopping;
    } catch (RuntimeException problem) { // keys may have been lost, so everything is read again
      if (failure == null) {
        LOG.log(Level.ERROR, "cannot read the catalog, will retry reason={0}", problem.toString());
        failure =
            new HealthProblem(
                Instant.now(), "the discovery catalog cannot be read: " + problem.getMessage());
      }
      unsubscribe();
    }
  }

  private void poll() {
    if (!hasCurrentData()) {
      return;
    }
    readMembers();
    boolean hasTables = reader().read(CatalogRows::hasImportedTables);
    long now = System.nanoTime();
    if (changes == null
        || hasTables != hasImportedTables
        || (overflow != null && now - reloadAtNanos > 0)) {
      hasImportedTables = hasTables;
      loadAll();
      reloadAtNanos = now + RELOAD_DELAY.toNanos() + 20 * (System.nanoTime() - now);
    }
    if (catalog.isComplete(Topic.Listing.ALL)) {
      overflow = null;
    } else if (overflow == null) {
      overflow = new HealthProblem(Instant.now(), Catalog.INCOMPLETE);
      LOG.log(Level.ERROR, "lookups of some services fail reason={0}", Catalog.INCOMPLETE);
    }
    updateRoundTrips();
    if (!isAnnounced
        && (System.nanoTime() - firstLoadNanos > MEMBERS_WAIT_MAX.toNanos() || knowsAllOwners())) {
      isAnnounced = true;
      health.startServing(storedDownNodes);
      listener.loaded();
    }
  }

  /// A node that finds no peer may serve what it stored in an earlier run, but not an empty catalog.
  private boolean hasCurrentData() {
    return firstLoadNanos != 0
        || node.catchUp().isCaughtUp()
        || (node.catchUp().isReady()
            && reader().read(rows -> rows.node(catalog.localNode().name()) != null));
  }

  private boolean knowsAllOwners() {
    return owners.entrySet().stream()
        .allMatch(
            each ->
                each.getKey().equals(catalog.localNode().name())
                    || knownActors.contains(each.getValue())
                    || storedDownNodes.containsKey(each.getKey()));
  }

  private void readMembers() {
    List<MemberView> all;
    int score;
    try {
      all = node.members();
      score = node.protocolStats().swim().health();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NodeStoppingException();
    }
    var active = new HashMap<ActorId, MemberView>();
    var addresses = new HashMap<ActorId, InetSocketAddress>();
    var known = new HashSet<ActorId>();
    for (MemberView each : all) {
      ActorId actor = each.identity().actor();
      known.add(actor);
      if (each.liveness().isActive() && !actor.equals(node.actor())) {
        active.put(actor, each);
        addresses.put(actor, Addresses.socket(each.identity().address()));
      }
    }
    members = active;
    knownActors = known;
    health.setDistrustsSelf(
        !node.catchUp().isCaughtUp() || (score >= FAILING_PROBES_SCORE && !active.isEmpty()));
    if (!addresses.equals(activeAddresses)) {
      activeAddresses = addresses;
      listener.membershipChanged();
    }
  }

  private void loadAll() {
    unsubscribe();
    changes = new TableChanges(node.liveQueries(), hasImportedTables, wakeForRows);
    edit(RowImporter::loadAll);
    failure = null;
    if (firstLoadNanos == 0) {
      firstLoadNanos = System.nanoTime() | 1;
    } else if (isAnnounced) {
      listener.loaded();
    }
    wakeForRows.run();
  }

  private void applyTableChanges() {
    if (changes == null) {
      return;
    }
    TableChanges.Batch batch = changes.take();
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
        .read(
            rows -> {
              work.accept(new RowImporter(rows, catalog, health, owners, hasImportedTables));
              return true;
            });
  }

  private void updateRoundTrips() {
    var roundTrips = new HashMap<String, Long>();
    owners.forEach(
        (name, actor) -> {
          MemberView member = members.get(actor);
          if (member != null && !member.roundTrips().isEmpty()) {
            // Queuing only adds to a sample, so the minimum is the best measure of distance.
            roundTrips.put(name, Math.max(1, Collections.min(member.roundTrips()).toNanos()));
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
    worker.close(
        () -> {
          unsubscribe();
          if (reader != null) {
            reader.close();
          }
        });
  }
}
