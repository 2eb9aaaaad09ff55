package dev.verdigris.discovery.loader;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.concurrent.Worker;
import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.transport.Addresses;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Fills the catalog once this node has caught up, and then applies each change of the tables and
/// of the membership to it. The public methods are thread-safe.
public final class CatalogLoader implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(CatalogLoader.class);

  /// The interval at which round-trip times are refreshed and a failed load is retried.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /// How long a node that has caught up waits to hear of the catalog's nodes. A new node learns the
  /// members gradually, and would otherwise report the missing ones as failed.
  private static final Duration MEMBERS_WAIT_MAX = Duration.ofSeconds(2);

  /// The local health score (0 to 8) from which this node distrusts its own verdicts.
  private static final int FAILING_PROBES_SCORE = 6;

  /// Receives events on the loader's thread. The methods must not block.
  public interface Listener {
    /// The catalog is complete, or has been read again because changes were lost.
    void loaded();

    /// Rows under this node's name were written, by this node or by another.
    void ownRowsTouched(List<CatalogKey> keys);

    /// The set of active members or of failed nodes has changed.
    void membershipChanged();
  }

  private final NodeContext node;
  private final MemoryCatalog catalog;
  private final Worker worker = new Worker("discovery-catalog");
  private final Runnable wakeForRows = worker.coalescing(() -> guarded(this::applyTableChanges));
  private final Runnable wakeForMembers = worker.coalescing(() -> guarded(this::poll));
  private final OutageDetector outages = new OutageDetector();
  private final Map<String, ActorId> owners = new HashMap<>();
  private final DownReports reports = new DownReports();

  private final Listener listener;
  private volatile MembershipView membership = MembershipView.UNKNOWN;
  private volatile @Nullable HealthProblem failure;

  private @Nullable CatalogReader reader;
  private @Nullable TableChanges changes;
  private Map<ActorId, MemberView> members = Map.of();
  private Set<ActorId> knownActors = Set.of();
  private boolean hasImportedTables;
  private boolean isAnnounced;
  private long firstLoadNanos;

  public CatalogLoader(NodeContext node, MemoryCatalog catalog, Listener listener) {
    this.node = node;
    this.catalog = catalog;
    this.listener = listener;
  }

  public void start() {
    worker.run(
        () -> {
          reader = new CatalogReader(node.store());
          membership = new MembershipView(Map.of(), reader.read(CatalogRows::downNodes), false);
        });
    node.addMembershipListener(
        event -> {
          reports.record(event, System.nanoTime());
          wakeForMembers.run();
        });
    node.catchUp().whenReady(wakeForMembers);
    node.catchUp().whenCaughtUp(wakeForMembers);
    worker.repeat(POLL_INTERVAL, wakeForMembers);
  }

  public MembershipView membership() {
    return membership;
  }

  /// Returns why the catalog cannot follow the tables, or null if it can.
  public @Nullable HealthProblem failure() {
    return failure;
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
    if (changes == null || hasTables != hasImportedTables) {
      hasImportedTables = hasTables;
      loadAll();
    } else {
      catalog.edit(this::applyLiveness);
    }
    if (!isAnnounced
        && (System.nanoTime() - firstLoadNanos > MEMBERS_WAIT_MAX.toNanos() || knowsAllOwners())) {
      isAnnounced = true;
      catalog.edit(this::applyLiveness);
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
                    || membership.downSince().containsKey(each.getKey()));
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
    var down = new HashSet<ActorId>();
    var known = new HashSet<ActorId>();
    for (MemberView each : all) {
      ActorId actor = each.identity().actor();
      known.add(actor);
      if (actor.equals(node.actor())) {
        continue;
      }
      if (each.liveness().isActive() || reports.isDoubted(actor, System.nanoTime())) {
        active.put(actor, each);
      } else if (!reports.hasLeft(actor)) {
        down.add(actor);
      }
    }
    reports.retain(known);
    members = active;
    knownActors = known;
    outages.update(active.keySet(), down, score >= FAILING_PROBES_SCORE, System.nanoTime());
  }

  private void loadAll() {
    unsubscribe();
    changes = new TableChanges(node.liveQueries(), hasImportedTables, wakeForRows);
    edit(
        importer -> {
          importer.loadAll();
          return true;
        });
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

  /// @param work returns whether the row of a node may have changed
  private void edit(Predicate<RowImporter> work) {
    String datacenter = catalog.localNode().datacenter();
    catalog.edit(
        editor -> {
          boolean haveNodesChanged =
              reader()
                  .read(
                      rows ->
                          work.test(
                              new RowImporter(
                                  rows,
                                  editor,
                                  owners,
                                  hasImportedTables,
                                  datacenter,
                                  outages::forget)));
          if (haveNodesChanged) {
            applyLiveness(editor);
          }
        });
  }

  private void applyLiveness(CatalogEditor editor) {
    MembershipView before = membership;
    boolean isCaughtUp = node.catchUp().isCaughtUp();
    var downSince = new HashMap<String, Long>();
    var roundTrips = new HashMap<String, Long>();
    long now = System.currentTimeMillis();
    owners.forEach(
        (name, actor) -> {
          boolean wasDown = before.downSince().containsKey(name);
          NodeLiveness liveness =
              actor.equals(node.actor()) ? NodeLiveness.ALIVE : outages.livenessOf(actor);
          if (liveness == NodeLiveness.FAILED && !wasDown && !(isCaughtUp && isAnnounced)) {
            liveness = NodeLiveness.UNREACHABLE; // this node has not had the chance to reach it
          }
          editor.setLiveness(name, liveness);
          if (liveness == NodeLiveness.FAILED) {
            downSince.put(name, before.downSince().getOrDefault(name, now));
          }
          MemberView member = members.get(actor);
          if (member != null && !member.roundTrips().isEmpty()) {
            // Queuing only adds to a sample, so the minimum is the best measure of distance.
            roundTrips.put(name, Math.max(1, Collections.min(member.roundTrips()).toNanos()));
          }
        });
    catalog.setRoundTrips(roundTrips);
    var active = new HashMap<ActorId, InetSocketAddress>();
    members.forEach(
        (actor, each) -> active.put(actor, Addresses.socket(each.identity().address())));
    var after = new MembershipView(active, downSince, outages.isIsolated() || !isCaughtUp);
    if (!after.equals(before)) {
      membership = after;
      if (after.isIsolated() && !before.isIsolated()) {
        LOG.log(Level.WARNING, "most nodes are unreachable; serving their last known instances");
      } else if (before.isIsolated() && !after.isIsolated()) {
        LOG.log(Level.INFO, "most nodes are reachable again");
      }
      listener.membershipChanged();
    }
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
