package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.model.NodeAddress;
import java.time.Duration;
import java.util.Map;

/// Judges the hosts on a node without discovery. It runs the same [HealthTracker] as any other node, on a
/// catalog that stays empty. Thread-safe.
public final class HostMonitor implements AutoCloseable {
  private final Environment node;
  private final HostView hosts;
  private final HealthTracker health;

  public HostMonitor(Environment node, Duration unsupervisedMax) {
    NodeAddress address = node.gossipAddress();
    var self =
        new Node(
            address.expandedText(),
            "",
            address.ipText(),
            Node.DEFAULT_DATACENTER,
            Map.of(),
            Map.of());
    var catalog = new MemoryCatalog(self, node::unixMillis, node::reportBug);
    this.node = node;
    hosts = new HostView(node, catalog::localNode);
    health = new HealthTracker(node, catalog, false, hosts, unsupervisedMax, () -> {}, _ -> {});
  }

  /// A node without verdicts from a previous run first waits until it knows its peers.
  public void start() {
    health.start();
    health.announcePresence(false);
    if (hosts.isRestored()) {
      health.startServingHosts();
    } else {
      node.followCatchUp(health::startServingHosts);
    }
  }

  public HostView hosts() {
    return hosts;
  }

  public HealthTracker health() {
    return health;
  }

  @Override
  public void close() {
    health.close();
    hosts.close();
  }
}
