package dev.verdigris.bridge;

import dev.verdigris.bridge.BridgeConfig.Api;
import dev.verdigris.client.Statement;
import dev.verdigris.component.Component;
import dev.verdigris.discovery.bridge.BridgeDescription;
import dev.verdigris.discovery.bridge.BridgeDescriptions;
import dev.verdigris.discovery.bridge.Coordinator;
import dev.verdigris.discovery.bridge.Coordinator.Status;
import dev.verdigris.discovery.bridge.GatewayState;
import dev.verdigris.discovery.bridge.GatewayView;
import dev.verdigris.discovery.bridge.Reconciler;
import dev.verdigris.discovery.bridge.Row;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.runtime.NodeContext;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Polls this gateway's two nodes on its own thread, and passes what they report to the
/// [Coordinator].
final class Gateway implements Runnable {
  private static final System.Logger LOG = Component.logger(Gateway.class);
  private static final long POLL_MILLIS = 500;

  /// The gateway's two nodes.
  record Clusters(Cluster regional, Cluster global) {}

  final BridgeConfig config;
  final Coordinator coordinator;
  final List<Bridge> bridges;
  final LongAdder rowsWritten = new LongAdder();
  volatile Status status = new Status(GatewayState.WAITING, "", List.of());
  volatile Instant since = Instant.now();
  private final NodeContext node;
  private final StalledGateways stalled;
  private volatile @Nullable Clusters clusters;
  private volatile String exportProblem = "";

  Gateway(NodeContext node, BridgeConfig config, StalledGateways stalled) {
    this.stalled = stalled;
    this.node = node;
    this.config = config;
    this.coordinator =
        new Coordinator(node.actor().toString(), config.name(), config.region(), System.nanoTime());
    this.bridges = config.queries().stream().map(query -> new Bridge(this, query)).toList();
  }

  @Nullable GatewayView view() {
    return coordinator.view(System.nanoTime());
  }

  /// Thread-safe, and valid once there is a [#view].
  Clusters clusters() {
    return Objects.requireNonNull(clusters);
  }

  /// Fails a bridge whose source is outdated. A sibling then takes over, or else other regions mark
  /// this one as stale. Thread-safe.
  void checkSource(BridgeConfig.Query query) {
    String problem = exportProblem;
    if (query.isExport() && !problem.isEmpty()) {
      throw new IllegalStateException(problem);
    }
  }

  @Override
  public void run() {
    try {
      while (true) {
        try {
          // Each attempt reads the CA files again, because they change when a CA is rotated.
          var global = new Cluster(Objects.requireNonNull(config.global()));
          var regional = new Cluster(Objects.requireNonNull(config.regional()));
          clusters = new Clusters(regional, global);
          while (true) {
            poll(regional, global);
            Thread.sleep(POLL_MILLIS);
          }
        } catch (IOException | RuntimeException failure) {
          if (!Thread.currentThread().isInterrupted()) {
            withdraw(GatewayState.WAITING, FailureReason.of(failure));
          }
          Thread.sleep(POLL_MILLIS);
        }
      }
    } catch (InterruptedException _) {
      withdraw(GatewayState.STOPPED, "");
    }
  }

  /// Tells the siblings not to wait for this gateway.
  private void withdraw(GatewayState state, String reason) {
    coordinator.withdraw();
    report(new Status(state, reason, status.regions()));
    String sql = "UPDATE bridge_gateways SET state = ?1, round = round + 1";
    sql += " WHERE id = ?2 AND state NOT IN (?1, 'conflict')";
    for (Api api : Arrays.asList(config.global(), config.regional())) {
      try {
        new Cluster(Objects.requireNonNull(api))
            .execute(sql, state.toString(), node.actor().toString());
      } catch (IOException | RuntimeException _) {
        // The siblings read both clusters, and stop waiting for a gateway that is down.
      }
    }
  }

  private void report(Status next) {
    if (next.state() != status.state() || !next.reason().equals(status.reason())) {
      Level level = next.reason().isEmpty() ? Level.INFO : Level.WARNING;
      LOG.log(level, "gateway state={0} reason={1}", next.state(), next.reason());
      since = Instant.now();
    }
    status = next;
  }

  private void poll(Cluster regional, Cluster global) throws IOException, InterruptedException {
    if (stalled.includesSelf()) {
      throw new IllegalStateException("its node cannot write to its disk");
    }
    Cluster.Health inRegion = regional.probe();
    exportProblem = inRegion.exportProblem();
    Cluster.Health inGlobal = global.probe();
    long now = System.nanoTime();
    var live = new HashMap<String, List<Duration>>();
    node.members().stream()
        .filter(member -> member.liveness().isActive())
        .forEach(member -> live.put(member.identity().actor().toString(), member.roundTrips()));
    live.keySet().removeIf(stalled::includes);
    String actor =
        regional.query(Statement.of("SELECT lower(hex(crsql_site_id()))")).getFirst().text(0);
    if (live.containsKey(actor) || actor.equals(node.actor().toString())) {
      throw new IllegalStateException("bridge.regional.url is a node of the global cluster");
    }
    checkDatacenter(regional, actor);
    regional.sendHeartbeat();
    var seen =
        new Coordinator.Observation(
            now,
            System.currentTimeMillis(),
            actor,
            inRegion.nodes(),
            inGlobal.nodes(),
            inRegion.isBehind() || inGlobal.isBehind(),
            live,
            describeBridges());
    report(coordinator.poll(seen, new ClusterTables(regional), new ClusterTables(global)));
  }

  /// Other regions would otherwise know this one by another name than its own hosts do.
  private void checkDatacenter(Cluster regional, String actor) {
    String hasCatalog = "SELECT 1 FROM sqlite_schema WHERE name = 'discovery_nodes'";
    String others = "SELECT datacenter FROM discovery_nodes WHERE actor = ? AND datacenter <> ?";
    if (config.queries().stream().anyMatch(BridgeConfig.Query::isExport)
        && !regional.query(Statement.of(hasCatalog)).isEmpty()) {
      List<Row> found = regional.query(Statement.of(others, actor, config.region()));
      if (!found.isEmpty()) {
        throw new IllegalStateException(
            "bridge.region is %s, but discovery.datacenter of the regional node is %s; make them equal"
                .formatted(config.region(), found.getFirst().text(0)));
      }
    }
  }

  /// Returns what other gateways and the console need to know about the bridges.
  private BridgeDescriptions describeBridges() {
    var described = new HashMap<String, BridgeDescription>();
    for (Bridge each : bridges) {
      Reconciler.Status last = each.status;
      described.put(
          each.query.name(),
          new BridgeDescription(
              last.state(),
              last.reason(),
              each.query.definition(),
              each.query.reads(config.region()),
              each.query.writes(config.region())));
    }
    return new BridgeDescriptions(described);
  }
}
