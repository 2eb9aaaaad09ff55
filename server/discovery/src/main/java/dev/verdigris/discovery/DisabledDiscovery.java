package dev.verdigris.discovery;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.component.HostState;
import dev.verdigris.discovery.admin.DeletedKeysRequest;
import dev.verdigris.discovery.admin.ServiceRequest;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.healthtracker.HostMonitor;
import dev.verdigris.discovery.historyservice.HistoryRequest;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.discovery.runtime.BugReporter;
import dev.verdigris.discovery.runtime.HostsSetup;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The component of a node without `[discovery]`, which only judges the hosts.
///
/// If the node had discovery in an earlier run, this withdraws its rows: the node is alive, so peers would serve them although nothing checks them.
/// It also removes the values of deleted keys, which would never expire.
final class DisabledDiscovery implements Component<DiscoveryConfig> {
  private static final System.Logger LOG = Component.logger(DisabledDiscovery.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final NodeContext node;
  private final Duration unsupervisedMax;
  private final BugReporter bugs = new BugReporter();
  private volatile @Nullable HostMonitor monitor;

  DisabledDiscovery(NodeContext node, DiscoveryConfig config) {
    this.node = node;
    unsupervisedMax = config.limits().unsupervisedMax();
  }

  /// Returns the file that stores what clients have registered with a node.
  static Path registrationFile(NodeContext node) {
    Path database = node.settings().storage().database();
    return database.resolveSibling(database.getFileName() + "-discovery");
  }

  @Override
  public StartPhase startPhase() {
    return StartPhase.LOOKUPS;
  }

  @Override
  public void start() {
    monitor = HostsSetup.startMonitor(node, unsupervisedMax, registrationFile(node), bugs);
    if (Files.exists(registrationFile(node))) {
      node.store().defineBuiltInView(CatalogTables.INSTANCES_VIEW, null);
      node.catchUp().whenReady(this::withdraw);
    }
  }

  private void withdraw() {
    try {
      node.store()
          .transact(
              Deadline.after(TIMEOUT),
              session -> {
                var rows = new CatalogRows(session::prepare);
                if (rows.hasOwnTables()) {
                  rows.nodes().stream()
                      .filter(row -> node.actor().equals(row.owner()))
                      .forEach(row -> rows.deleteNode(row.node().name()));
                }
                return true;
              });
      node.store().deletedKeys().stopRecording();
    } catch (StoreException | SqliteException failure) {
      LOG.log(
          Level.WARNING,
          "cannot remove this node from the catalog reason={0}",
          failure.getMessage());
    }
  }

  @Override
  public void reload(DiscoveryConfig config) {
    if (config.isEnabled()) {
      LOG.log(Level.WARNING, "restart required to enable [discovery]");
    }
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(
        new AdminRoute<AdminRequest>(
            json -> {
              AdminRequest request = ServiceRequest.fromJson(json);
              request = request == null ? DeletedKeysRequest.fromJson(json) : request;
              return request == null ? HistoryRequest.fromJson(json) : request;
            },
            (_, _) -> {
              throw new RegistryException(
                  RegistryException.Reason.INVALID,
                  "service discovery is not enabled; add [discovery] to the configuration and"
                      + " restart the node");
            }));
  }

  @Override
  public List<HostState> hosts() {
    HostMonitor current = monitor;
    return current == null ? List.of() : HostsSetup.states(current.hosts());
  }

  @Override
  public boolean isReady() {
    HostMonitor current = monitor;
    return current != null && current.hosts().isStored();
  }

  @Override
  public List<HealthProblem> healthProblems() {
    return bugs.problems();
  }

  @Override
  public void stop() {
    HostMonitor current = monitor;
    if (current != null) {
      current.close();
    }
  }
}
