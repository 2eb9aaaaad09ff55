package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.loader.CatalogLoader;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CheckRow;
import dev.verdigris.discovery.tables.NodeRow;
import dev.verdigris.discovery.tables.Origin;
import dev.verdigris.discovery.tables.ServiceRow;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Makes the rows under this node's name equal to its [Registrations], and writes only those that
/// differ. The same comparison publishes a change, and repairs rows that were lost, deleted by a
/// peer or edited with SQL. Confined to the registry's thread.
///
/// The `actor` column of the node's row decides who owns a name. A node writes only while that
/// actor is its own or is down, so two nodes with one name never overwrite each other in turn.
final class Publisher {
  private static final System.Logger LOG = Environment.logger(Publisher.class);

  static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

  /// After this time, another owner of the name is a different host, and not this node's previous
  /// actor whose failure has yet to be detected. Its registrations are then never restored here.
  private static final Duration TAKEOVER_WAIT_MAX = Duration.ofSeconds(30);

  /// The time within which a member that runs discovery has announced itself.
  private static final Duration ANNOUNCEMENT_WAIT = Duration.ofSeconds(10);

  /// The address of the node that the package starts.
  private static final String SINGLE_NODE_ADDRESS = "127.0.0.1";

  private final Environment node;
  private final MemoryCatalog catalog;
  private final CatalogLoader loader;
  private final HealthTracker health;
  private final CatalogReader reader;
  private final Registrations registrations;
  private final Set<CatalogKey> outdated;
  private final String name;
  private final long startedAtMillis;

  /// The rows that this node has had a registration for while its restore is unfinished. It deletes
  /// only these, because the others may be registrations that are later than its backup.
  private final Set<CatalogKey> knownKeys = new HashSet<>();

  private boolean comparesAll = true;
  private boolean hasPublished;
  private @Nullable Long conflictSinceNanos;

  /// The writes of one transaction, and the keys that they touch.
  ///
  /// @param obeyedRequests the removed instances whose deregistration requests it deletes
  record Plan(
      List<Consumer<CatalogRows>> writes, Set<CatalogKey> keys, Set<String> obeyedRequests) {
    private void add(CatalogKey key, Consumer<CatalogRows> write) {
      keys.add(key);
      writes.add(write);
    }
  }

  /// @param outdated the keys to compare, which the caller and `registrations` add to
  Publisher(
      Environment node,
      MemoryCatalog catalog,
      CatalogLoader loader,
      HealthTracker health,
      CatalogReader reader,
      Registrations registrations,
      Set<CatalogKey> outdated) {
    this.node = node;
    this.catalog = catalog;
    this.loader = loader;
    this.health = health;
    this.reader = reader;
    this.registrations = registrations;
    this.outdated = outdated;
    this.name = catalog.localNode().name();
    this.startedAtMillis = node.hybridMillis();
  }

  /// Makes the next publication compare every row.
  void invalidateAll() {
    comparesAll = true;
  }

  boolean hasConflict() {
    return conflictSinceNanos != null;
  }

  /// Returns whether all the rows from which this node restores its registrations have arrived.
  boolean canFinishRestore() {
    return registrations.needsRestore() && node.mayActOnAbsentRows();
  }

  /// Finds the rows that differ; none if another node owns the name. The caller must [#write] the
  /// plan before it makes the next, or else call [#invalidateAll].
  Plan plan() {
    boolean finishesRestore = canFinishRestore(); // before the snapshot, which then has those rows
    comparesAll |= finishesRestore;
    Plan plan = reader.read(rows -> plan(rows, finishesRestore));
    outdated.clear();
    if (!hasConflict()) {
      comparesAll = false;
      hasPublished = true;
      registrations.forgetEarlierStates();
    }
    return plan;
  }

  /// Starts to execute a plan in one transaction. Thread-safe.
  CompletableFuture<Boolean> write(Plan plan) {
    return plan.writes().isEmpty()
        ? CompletableFuture.completedFuture(true)
        : node.store()
            .write(
                WRITE_TIMEOUT,
                rows -> {
                  plan.writes().forEach(write -> write.accept(rows));
                  return true;
                });
  }

  private Plan plan(CatalogRows rows, boolean finishesRestore) {
    var plan = new Plan(new ArrayList<>(), new HashSet<>(), new HashSet<>());
    NodeRow stored = rows.node(name);
    NodeView namesake = stored == null ? catalog.node(name) : null; // lookups ignore case
    if (isOwnedByAnother(rows, namesake == null ? stored : rows.node(namesake.name()))) {
      return plan;
    }
    var wanted = new NodeRow(catalog.localNode(), node.actor(), node.release());
    if (!wanted.equals(stored)) {
      comparesAll = true;
      plan.add(CatalogKey.ofNode(name), target -> target.put(wanted));
    }
    if (comparesAll) {
      planAll(rows, stored, finishesRestore, plan);
    }
    for (CatalogKey key : List.copyOf(outdated)) {
      if (key.kind() == CatalogKey.Kind.SERVICE) {
        planService(rows, key, plan);
      }
    }
    // Planning an instance may deregister it, which outdates its checks.
    for (CatalogKey key : outdated) {
      if (key.kind() == CatalogKey.Kind.CHECK) {
        planCheck(rows, key, plan);
      }
    }
    return plan;
  }

  private void planAll(
      CatalogRows rows, @Nullable NodeRow stored, boolean finishesRestore, Plan plan) {
    List<ServiceRow> services = rows.services(name);
    List<CheckRow> checks = rows.checks(name);
    if (stored != null && !stored.node().address().equals(catalog.localNode().address())) {
      registrations.markComplete(); // the rows are those of another host
    } else if (registrations.needsRestore() && (finishesRestore || !hasPublished)) {
      registrations.restore(
          services.stream()
              .filter(row -> !knownKeys.contains(CatalogKey.ofService(name, row.service().id())))
              .toList(),
          checks.stream()
              .filter(row -> !knownKeys.contains(CatalogKey.ofCheck(name, row.check().id())))
              .toList());
      if (finishesRestore) {
        registrations.markComplete();
        knownKeys.clear();
      }
    }
    services.forEach(row -> outdated.add(CatalogKey.ofService(name, row.service().id())));
    checks.forEach(row -> outdated.add(CatalogKey.ofCheck(name, row.check().id())));
    rows.deregistrations(name).forEach(id -> outdated.add(CatalogKey.ofService(name, id)));
    registrations.keys().forEach(outdated::add);
    for (NodeRow row : rows.nodes()) {
      String formerName = row.node().name();
      if ((node.actor().equals(row.owner()) || isFromBeforeJoin(row)) && !formerName.equals(name)) {
        plan.add(CatalogKey.ofNode(formerName), target -> target.deleteNode(formerName));
      }
    }
  }

  /// Returns whether a single node has written the row before its database was in this cluster, as in
  /// a machine image. Its actor has ended since, but no peer of this node has a loopback address.
  private boolean isFromBeforeJoin(NodeRow row) {
    return !hasPublished
        && row.owner() != null
        && row.node().address().equals(SINGLE_NODE_ADDRESS)
        && !node.gossipAddress().isLoopback()
        && !loader.membership().active().containsKey(row.owner());
  }

  private void planService(CatalogRows rows, CatalogKey key, Plan plan) {
    String id = key.id();
    ServiceRow stored = rows.service(name, id);
    if (awaitsRestore(
        key, registrations.service(id) != null, stored == null ? null : stored.origin())) {
      return;
    }
    Long requestedAt = rows.deregistration(name, id);
    if (requestedAt != null) {
      obey(
          id,
          requestedAt,
          service -> rows.isDeregistrationOf(name, withOverriddenTags(service, stored)));
      plan.add(key, target -> target.deleteDeregistration(name, id));
      if (registrations.service(id) == null) {
        plan.obeyedRequests().add(id);
      }
    }
    Registrations.Registered wanted = registrations.service(id);
    if (wanted == null && stored != null) {
      plan.add(key, target -> target.deleteService(name, id));
    } else if (wanted != null) {
      Service defined = wanted.row().service();
      var row =
          new ServiceRow(
              registrations.takeRetagged(id) ? defined : withOverriddenTags(defined, stored),
              wanted.row().origin());
      if (!row.equals(stored)) {
        plan.add(key, target -> target.put(name, row));
      }
    }
  }

  /// With `EnableTagOverride`, other nodes may write the tags, so those in the row count.
  private static Service withOverriddenTags(Service defined, @Nullable ServiceRow stored) {
    return stored != null
            && defined.extras().enableTagOverride()
            && stored.service().extras().enableTagOverride()
        ? defined.withTags(stored.service().tags())
        : defined;
  }

  /// Deregisters an instance at the request of a peer.
  ///
  /// @param wasSeen whether the request was made for a form of the instance
  void obey(String id, long requestedAtMillis, Predicate<Service> wasSeen) {
    Registrations.Registered current = registrations.service(id);
    if (current != null
        && wasSeen.test(current.row().service())
        && shouldObey(current, requestedAtMillis)) {
      LOG.log(Level.INFO, "deregistering a service at the request of a peer service={0}", id);
      registrations.remove(id);
    }
  }

  /// A request does not apply to a later registration, even an identical one, which writes no row.
  /// One that a client makes before the first publication counts as later, whatever the clocks say.
  private boolean shouldObey(Registrations.Registered service, long requestedAtMillis) {
    long registeredAt = service.registeredAtMillis();
    return service.row().origin() == Origin.API
        && registeredAt <= requestedAtMillis
        && (hasPublished || registeredAt < startedAtMillis);
  }

  private void planCheck(CatalogRows rows, CatalogKey key, Plan plan) {
    CheckRow wanted = registrations.checkRow(key.id());
    CheckRow stored = rows.check(name, key.id());
    if (!awaitsRestore(key, wanted != null, stored == null ? null : stored.origin())
        && !Objects.equals(wanted, stored)) {
      plan.add(
          key,
          wanted == null
              ? target -> target.deleteCheck(name, key.id())
              : target -> target.put(name, wanted));
    }
  }

  /// Updates [#knownKeys], and returns whether a row must stay until the restore finishes.
  ///
  /// @param stored the origin of the row; null if there is none
  private boolean awaitsRestore(CatalogKey key, boolean isRegistered, @Nullable Origin stored) {
    if (!registrations.needsRestore()) {
      return false;
    }
    if (isRegistered) {
      knownKeys.add(key);
    } else if (stored == null) {
      knownKeys.remove(key);
    }
    return stored == Origin.API && !knownKeys.contains(key);
  }

  /// Returns whether a row names an owner that cannot have written it, so that it was edited with SQL.
  /// A node has one name, and one that runs discovery soon announces itself.
  private boolean isForged(CatalogRows rows, String claimed, ActorId owner) {
    boolean isSwapped =
        rows.nodes().stream()
            .filter(each -> !each.node().name().equals(claimed))
            .anyMatch(each ->
                owner.equals(each.owner()) || (hasPublished && node.actor().equals(each.owner())));
    return isSwapped || (isConflictOlderThan(ANNOUNCEMENT_WAIT) && !health.isAnnouncing(owner));
  }

  private boolean isConflictOlderThan(Duration age) {
    return conflictSinceNanos != null && node.now().nanos() - conflictSinceNanos > age.toNanos();
  }

  private boolean isOwnedByAnother(CatalogRows rows, @Nullable NodeRow stored) {
    ActorId owner = stored == null ? null : stored.owner();
    NodeAddress other = owner == null ? null : loader.membership().active().get(owner);
    if (stored == null
        || owner == null
        || other == null
        || other.equals(node.gossipAddress())
        || isForged(rows, stored.node().name(), owner)) {
      if (hasConflict()) {
        node.reportNameConflict(null);
        LOG.log(Level.INFO, "the node name is no longer in use elsewhere name={0}", name);
      }
      conflictSinceNanos = null;
      return false;
    }
    if (conflictSinceNanos == null) {
      conflictSinceNanos = node.now().nanos();
      LOG.log(
          Level.ERROR,
          "another node has the same node name, so this node publishes no services name={0}"
              + " other={1}",
          name,
          other);
    } else if (isConflictOlderThan(TAKEOVER_WAIT_MAX)) {
      registrations.markComplete();
    }
    node.reportNameConflict(
        "the node at %s already has the name %s, so this node publishes no services; set a different discovery.node_name"
            .formatted(other, name));
    comparesAll = true;
    return true;
  }
}
