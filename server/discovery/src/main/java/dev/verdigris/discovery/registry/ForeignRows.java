package dev.verdigris.discovery.registry;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.loader.CatalogLoader;
import dev.verdigris.discovery.loader.MembershipView;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeLiveness;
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
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The few writes to rows that this node does not own: deregistration requests, external nodes, and
/// the removal of failed nodes. Each validates and writes in one transaction. Thread-safe.
final class ForeignRows {
  private static final System.Logger LOG = Component.logger(ForeignRows.class);

  private interface Work {
    /// Returns the keys that it has touched.
    List<CatalogKey> run(CatalogRows rows) throws RegistryException;
  }

  private final NodeContext node;
  private final Catalog catalog;
  private final CatalogLoader loader;

  ForeignRows(NodeContext node, Catalog catalog, CatalogLoader loader) {
    this.node = node;
    this.catalog = catalog;
    this.loader = loader;
  }

  void deregister(String host, String id) throws RegistryException {
    transact(
        rows -> {
          NodeRow owner = rows.node(host);
          ServiceRow service = rows.service(host, id);
          if (owner == null || service == null) {
            throw catalog.instance(host, id) != null
                ? imported("service " + id)
                : new RegistryException(
                    Reason.NOT_FOUND, "node " + host + " has no service with the ID " + id);
          }
          if (owner.owner() == null) {
            rows.deleteService(host, id);
            rows.checksOf(host, id).forEach(row -> rows.deleteCheck(host, row.check().id()));
          } else if (service.origin() == Origin.FILE && isAlive(host)) {
            throw Registrations.definedInFile("service " + id, host);
          } else {
            rows.putDeregistration(host, service.service(), node.hybridTime().unixMillis());
          }
          return List.of(CatalogKey.ofService(host, id));
        });
  }

  void registerExternal(Node host, boolean keepNode, @Nullable Service service, List<Check> checks)
      throws RegistryException {
    String name = host.name();

    NodeView namesake = catalog.node(name);
    if (namesake != null && !namesake.name().equals(name)) {
      throw new RegistryException(
          Reason.INVALID,
          "node " + name + " already exists as " + namesake.name() + "; use that spelling");
    }
    transact(
        rows -> {
          NodeRow stored = requireExternal(rows, name);
          var keys = new ArrayList<CatalogKey>();
          var wanted = new NodeRow(host, null);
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

  private static void putExternalCheck(CatalogRows rows, String host, Check check)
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
                CheckState.clean(check.output()),
                CheckState.clean(check.notes()),
                stored != null && stored.check().status() == check.status()
                    ? stored.check().changedAtMillis()
                    : System.currentTimeMillis(),
                check.definition()),
            Origin.EXTERNAL,
            check.definition());
    if (!row.equals(stored)) {
      rows.put(host, row);
    }
  }

  /// Stores the result of an external check, unless the check has been removed or redefined.
  void updateExternalCheck(String host, Check probed, Status status, String output)
      throws RegistryException {
    transact(
        rows -> {
          requireExternal(rows, host);
          CheckRow stored = rows.check(host, probed.id());
          if (stored != null && stored.check().definition().equals(probed.definition())) {
            putExternalCheck(rows, host, stored.check().withState(status, output, 0));
          }
          return List.of(CatalogKey.ofCheck(host, probed.id()));
        });
  }

  void deregisterExternalCheck(String host, String id) throws RegistryException {
    transact(
        rows -> {
          requireExternal(rows, host);
          if (rows.check(host, id) == null) {
            throw new RegistryException(
                Reason.NOT_FOUND, "node " + host + " has no check with the ID " + id);
          }
          rows.deleteCheck(host, id);
          return List.of(CatalogKey.ofCheck(host, id));
        });
  }

  void deregisterNode(String host) throws RegistryException {
    transact(
        rows -> {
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

  /// Deletes the nodes that have been down for `age`. To avoid duplicate writes, only the live node
  /// with the first name does this. A node that is isolated deletes nothing.
  void removeFailedNodes(Duration age) throws RegistryException {
    MembershipView membership = loader.membership();
    long limit = System.currentTimeMillis() - age.toMillis();
    List<String> expired =
        membership.downSince().entrySet().stream()
            .filter(each -> each.getValue() <= limit)
            .map(Map.Entry::getKey)
            .toList();
    if (expired.isEmpty() || membership.isIsolated() || !isFirstLiveNode()) {
      return;
    }
    for (String name : expired) {
      deregisterNode(name);
      LOG.log(Level.INFO, "removed a failed node from the catalog name={0}", name);
    }
  }

  private boolean isFirstLiveNode() {
    return catalog.nodes().stream()
        .filter(each -> each.liveness() == NodeLiveness.ALIVE)
        .limit(1)
        .anyMatch(each -> each.name().equals(catalog.localNode().name()));
  }

  private boolean isAlive(String host) {
    NodeView view = catalog.node(host);
    return view != null && view.liveness() == NodeLiveness.ALIVE;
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

  private void transact(Work work) throws RegistryException {
    if (!catalog.isReady()) {
      throw new RegistryException(
          Reason.UNAVAILABLE, "this node has not caught up with the cluster yet; try again");
    }
    try {
      loader.refresh(
          node.store()
              .<List<CatalogKey>, RegistryException>transact(
                  Deadline.after(Publisher.WRITE_TIMEOUT),
                  session -> work.run(new CatalogRows(session::prepare)))
              .value());
    } catch (StoreException | SqliteException | NodeStoppingException failure) {
      throw new RegistryException(
          Reason.UNAVAILABLE, "cannot write to the catalog: " + failure.getMessage());
    }
  }
}
