package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.hosts.HostView;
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
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CheckRow;
import dev.verdigris.discovery.tables.NodeRow;
import dev.verdigris.discovery.tables.Origin;
import dev.verdigris.discovery.tables.ServiceRow;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The few writes to rows that this node does not own: deregistration requests, external nodes, and
/// the removal of failed nodes. Each validates and writes in one transaction. Its result completes when
/// the catalog shows the change and, if a client has requested it, when it is on the disk. Or it fails with a
/// [RegistryException]. Thread-safe.
public final class ForeignRows {
  private static final System.Logger LOG = Environment.logger(ForeignRows.class);

  /// A node that is down for a shorter time, as in a reboot, causes no write.
  private static final Duration RECORD_AFTER = Duration.ofMinutes(5);

  /// The Unix times in milliseconds at which this node and any node first found a node down.
  private record Failure(long seenAt, long since) {}

  /// The recorded failures of the nodes that are down.
  private final Map<String, Failure> failures = new ConcurrentHashMap<>();

  private final Environment node;
  private final Catalog catalog;
  private final CatalogLoader loader;
  private final HealthTracker health;
  private final HostView hosts;
  private final GroupSync rowSync;

  /// The last removal of failed nodes. Confined to the registry's thread.
  private CompletableFuture<Void> removal = CompletableFuture.completedFuture(null);

  ForeignRows(
      Environment node,
      Catalog catalog,
      CatalogLoader loader,
      HealthTracker health,
      HostView hosts,
      GroupSync rowSync) {
    this.hosts = hosts;
    this.rowSync = rowSync;
    this.health = health;
    this.node = node;
    this.catalog = catalog;
    this.loader = loader;
  }

  /// The rows that a deregistration concerns; null if they do not exist.
  ///
  /// @param ownerMillis the hybrid time of the owner's latest transaction that this node has
  private record Target(@Nullable NodeRow node, @Nullable ServiceRow service, long ownerMillis) {
    static Target read(CatalogRows rows, String host, String id) {
      NodeRow node = rows.node(host);
      ActorId owner = node == null ? null : node.owner();
      return new Target(
          node, rows.service(host, id), owner == null ? 0 : rows.lastCommitMillis(owner));
    }
  }

  public CompletableFuture<Void> deregister(String host, String id) {
    return catalog.isReady()
        ? loader
            .read(rows -> Target.read(rows, host, id))
            .thenCompose(target -> deregister(host, id, target))
            .thenCompose(_ -> rowSync.request())
        : notReady();
  }

  private CompletableFuture<Void> deregister(String host, String id, Target target) {
    if (target.node == null || target.service == null) {
      return CompletableFuture.failedFuture(withoutRow(host, id));
    }
    ActorId owner = target.node.owner();
    if (owner == null) {
      return transact(rows -> {
        requireExternal(rows, host);
        rows.deleteService(host, id);
        rows.checksOf(host, id).forEach(row -> rows.deleteCheck(host, row.check().id()));
        return List.of(CatalogKey.ofService(host, id));
      });
    }
    return target.service.origin() == Origin.FILE && isAlive(host)
        ? CompletableFuture.failedFuture(Registrations.definedInFile("service " + id, host))
        : requestDeregistration(host, owner, target.service.service(), target.ownerMillis);
  }

  private RegistryException withoutRow(String host, String id) {
    Instance listed = catalog.instance(host, id);
    if (listed == null) {
      return new RegistryException(
          Reason.NOT_FOUND, "node " + host + " has no service with the ID " + id);
    }
    return listed.isFromSql() ? definedByQuery(listed) : imported("service " + id);
  }

  static RegistryException definedByQuery(Instance instance) {
    return new RegistryException(
        Reason.INVALID,
        "service %s is a row of the query %s in discovery.sql_services; change that row with SQL"
            .formatted(instance.service().id(), instance.query()));
  }

  /// Sends the request as an announcement and as a row. It has succeeded when either has made the
  /// instance disappear here, because the owner or the database has then stored it.
  private CompletableFuture<Void> requestDeregistration(
      String host, ActorId owner, Service seen, long ownerMillis) {
    String id = seen.id();
    // The hybrid clock does not follow a peer that is far ahead, but the request follows what it
    // saw.
    long requestedAt = Math.max(node.hybridMillis(), ownerMillis);
    var done = new CompletableFuture<Void>();
    Catalog.Watch watch =
        catalog.watch(
            new Topic.OfNode(host),
            () -> {
              Instance listed = catalog.instance(host, id);
              if (listed == null || listed.isFromSql()) {
                done.complete(null);
              }
            });
    if (HealthEntry.canCarry(id)) {
      health.requestDeregistration(
          new HealthEntry.DeregistrationRequest(
              owner, id, CatalogRows.fingerprint(seen), requestedAt));
    }
    var _ =
        transact(
                rows -> {
                  if (!done.isDone()) {
                    rows.putDeregistration(host, seen, requestedAt);
                  }
                  return List.of(CatalogKey.ofService(host, id));
                })
            .whenComplete((_, failure) -> {
              var _ = failure == null ? done.complete(null) : done.completeExceptionally(failure);
            });
    return done.whenComplete((_, _) -> watch.close());
  }

  private static CompletableFuture<Void> notReady() {
    return CompletableFuture.failedFuture(
        new RegistryException(
            Reason.UNAVAILABLE, "this node has not caught up with the cluster yet; try again"));
  }

  public CompletableFuture<Void> registerExternal(
      Node host, boolean keepNode, @Nullable Service service, List<Check> checks) {
    String name = host.name();

    NodeView namesake = catalog.node(name);
    if (namesake != null && !namesake.name().equals(name)) {
      return CompletableFuture.failedFuture(
          new RegistryException(
              Reason.INVALID,
              "node " + name + " already exists as " + namesake.name() + "; use that spelling"));
    }
    return transactDurably(rows -> {
      if (service != null && checks.isEmpty() && overrideTags(rows, name, service)) {
        return List.of(CatalogKey.ofService(name, service.id()));
      }
      NodeRow stored = requireExternal(rows, name);
      var keys = new ArrayList<CatalogKey>();
      var wanted = new NodeRow(host, null, "");
      if (stored == null || (!keepNode && !stored.equals(wanted))) {
        rows.put(wanted);
        keys.add(CatalogKey.ofNode(name));
      }
      if (service != null) {
        var row = new ServiceRow(service, Origin.EXTERNAL);
        if (!row.equals(rows.service(name, service.id()))) {
          rows.put(name, row);
          keys.add(CatalogKey.ofService(name, service.id()));
        }
      }
      for (Check check : checks) {
        putExternalCheck(rows, name, check);
        keys.add(CatalogKey.ofCheck(name, check.id()));
      }
      return keys;
    });
  }

  /// Writes only the tags of an instance whose owner allows that, and returns whether it does.
  private static boolean overrideTags(CatalogRows rows, String host, Service requested) {
    ServiceRow stored = rows.service(host, requested.id());
    if (stored == null
        || stored.origin() == Origin.EXTERNAL
        || !stored.service().extras().enableTagOverride()) {
      return false;
    }
    rows.put(host, new ServiceRow(stored.service().withTags(requested.tags()), stored.origin()));
    return true;
  }

  private void putExternalCheck(CatalogRows rows, String host, Check check)
      throws RegistryException {
    if (!check.serviceId().isEmpty() && rows.service(host, check.serviceId()) == null) {
      throw new RegistryException(
          Reason.INVALID,
          "check " + check.id() + " refers to the unknown service " + check.serviceId());
    }
    CheckRow stored = rows.check(host, check.id());
    var row =
        new CheckRow(
            new Check(
                check.id(),
                check.name(),
                check.serviceId(),
                check.type(),
                check.status(),
                CheckState.cleanOutput(check.output()),
                CheckState.clean(check.notes()),
                stored != null && stored.check().status() == check.status()
                    ? stored.check().changedAtMillis()
                    : node.unixMillis(),
                check.definition()),
            Origin.EXTERNAL,
            check.definition());
    if (!row.equals(stored)) {
      rows.put(host, row);
    }
  }

  /// Stores the result of an external check, unless the check has been removed or redefined.
  public CompletableFuture<Void> updateExternalCheck(
      String host, Check probed, Status status, String output) {
    return transact(rows -> {
      requireExternal(rows, host);
      CheckRow stored = rows.check(host, probed.id());
      if (stored != null && stored.check().definition().equals(probed.definition())) {
        putExternalCheck(rows, host, stored.check().withState(status, output, 0));
      }
      return List.of(CatalogKey.ofCheck(host, probed.id()));
    });
  }

  public CompletableFuture<Void> deregisterExternalCheck(String host, String id) {
    return transactDurably(rows -> {
      requireExternal(rows, host);
      if (rows.check(host, id) == null) {
        throw new RegistryException(
            Reason.NOT_FOUND, "node " + host + " has no check with the ID " + id);
      }
      rows.deleteCheck(host, id);
      return List.of(CatalogKey.ofCheck(host, id));
    });
  }

  public CompletableFuture<Void> deregisterNode(String host) {
    return transactDurably(rows -> {
      if (rows.node(host) == null) {
        throw catalog.node(host) != null
            ? imported("node " + host)
            : new RegistryException(Reason.NOT_FOUND, "there is no node named " + host);
      }
      if (isAlive(host)) {
        throw new RegistryException(
            Reason.INVALID,
            "node " + host + " is running and would write its rows again; stop it first");
      }
      rows.deleteNode(host);
      return List.of(CatalogKey.ofNode(host));
    });
  }

  /// Deletes the nodes that have been down for `age`, by the earliest time that a node has recorded. To
  /// avoid duplicate writes, only the live node with the first name does this, and records that time for
  /// its successors. A node that is isolated does neither.
  void removeFailedNodes(Duration age) {
    MembershipView membership = loader.membership();
    Map<String, Long> downSince = membership.downSince();
    failures
        .entrySet()
        .removeIf(each -> !Objects.equals(downSince.get(each.getKey()), each.getValue().seenAt()));
    long now = node.unixMillis();
    var expired = new ArrayList<String>();
    var unrecorded = new TreeMap<String, Long>();
    downSince.forEach((name, seenAt) -> {
      Failure failure = failures.get(name);
      if ((failure == null ? seenAt : failure.since()) <= now - age.toMillis()) {
        expired.add(name);
      } else if (failure == null && seenAt <= now - RECORD_AFTER.toMillis()) {
        unrecorded.put(name, seenAt);
      }
    });
    if (expired.isEmpty() && unrecorded.isEmpty()
        || !removal.isDone()
        || membership.isIsolated()
        || !isFirstLiveNode()) {
      return;
    }
    removal =
        expired.isEmpty()
            ? recordFailures(unrecorded)
            : CompletableFuture.allOf(
                expired.stream().map(this::removeFailedNode).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> recordFailures(Map<String, Long> seenAt) {
    var recorded = new ConcurrentHashMap<String, Failure>();
    return transact(
            rows -> {
              seenAt.forEach(
                  (name, at) -> recorded.put(name, new Failure(at, rows.recordFailure(name, at))));
              return List.of();
            })
        .thenRun(() -> failures.putAll(recorded));
  }

  private CompletableFuture<Void> removeFailedNode(String name) {
    return deregisterNode(name)
        .whenComplete((_, problem) -> {
          if (problem == null) {
            LOG.log(Level.INFO, "removed a failed node from the catalog name={0}", name);
          } else {
            LOG.log(Level.DEBUG, "cannot remove a failed node reason={0}", problem.getMessage());
          }
        });
  }

  private boolean isFirstLiveNode() {
    return catalog.nodes().stream()
        .filter(each -> each.liveness() == NodeLiveness.ALIVE)
        .limit(1)
        .anyMatch(each -> each.name().equals(catalog.localNode().name()));
  }

  /// A host can be down while its agent is only suspected.
  private boolean isAlive(String host) {
    NodeView view = catalog.node(host);
    Host known = hosts.find(host);
    return view != null
        && view.liveness() == NodeLiveness.ALIVE
        && (known == null || known.state() != Host.State.DOWN);
  }

  private static @Nullable NodeRow requireExternal(CatalogRows rows, String host)
      throws RegistryException {
    NodeRow stored = rows.node(host);
    if (stored != null && stored.owner() != null) {
      throw new RegistryException(
          Reason.INVALID,
          "node "
              + host
              + " runs Verdigris and writes its own rows; send the request to its agent API");
    }
    return stored;
  }

  private static RegistryException imported(String subject) {
    return new RegistryException(
        Reason.INVALID, subject + " is imported by Consul sync; deregister it in Consul");
  }

  private CompletableFuture<Void> transactDurably(CatalogStore.Transaction<List<CatalogKey>> work) {
    return transact(work).thenCompose(_ -> rowSync.request());
  }

  /// @param work returns the keys that it has touched
  private CompletableFuture<Void> transact(CatalogStore.Transaction<List<CatalogKey>> work) {
    if (!catalog.isReady()) {
      return notReady();
    }
    return node.store()
        .write(Publisher.WRITE_TIMEOUT, work)
        .thenCompose(loader::refresh)
        .exceptionallyCompose(failure -> {
          Throwable cause = RowWriter.causeOf(failure);
          return CompletableFuture.failedFuture(
              cause instanceof StoreException || cause instanceof SqliteException
                  ? new RegistryException(
                      Reason.UNAVAILABLE, "cannot write to the catalog: " + cause.getMessage())
                  : cause);
        });
  }
}
