package dev.verdigris.bridge;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.client.Statement;
import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.component.RegionTables;
import dev.verdigris.component.WebRoute;
import dev.verdigris.discovery.bridge.BridgeState;
import dev.verdigris.discovery.bridge.Coordinator;
import dev.verdigris.discovery.bridge.Reconciler;
import dev.verdigris.discovery.bridge.RegionStatus;
import dev.verdigris.discovery.bridge.Row;
import dev.verdigris.discovery.bridge.RowChange;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the [Gateway] and its bridges if this node is a gateway, and reports on them. Any other node
/// that has the tables for regions runs the [GatewayMonitor].
final class BridgeComponent implements Component<BridgeConfig> {
  private final NodeContext node;
  private final GatewayMonitor monitor;
  private final StalledGateways stalled;
  private Scheduler.@Nullable Task monitoring;
  private volatile Gateway gateway;
  private volatile List<Thread> threads = List.of();

  BridgeComponent(NodeContext node, BridgeConfig config) {
    this.node = node;
    this.monitor = new GatewayMonitor(node);
    this.stalled = new StalledGateways(node);
    this.gateway = new Gateway(node, config, stalled);
    node.problems().addSource(this::problems);
  }

  @Override
  public void start() {
    if (gateway.config.regional() != null) {
      stalled.follow();
      Duration period = StalledGateways.PERIOD;
      monitoring = node.scheduler().repeat("stalled-gateways", period, period, stalled::poll);
      threads =
          Stream.concat(gateway.bridges.stream(), Stream.of(gateway))
              .map(Thread.ofVirtual().name("bridge")::start)
              .toList();
    } else if (node.settings().schema().builtIn().contains(RegionTables.SCHEMA)) {
      Duration period = GatewayMonitor.PERIOD;
      monitoring = node.scheduler().repeat("gateway-monitor", period, period, monitor::poll);
    }
  }

  @Override
  public void reload(BridgeConfig config) {
    stop();
    gateway = new Gateway(node, config, stalled);
    start();
  }

  @Override
  public void stop() {
    threads.forEach(Thread::interrupt);
    try {
      if (monitoring != null) {
        monitoring.close();
        monitoring.join();
      }
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private List<NodeProblem> problems() {
    Coordinator.Status status = gateway.status;
    if (!status.reason().isEmpty()) {
      String message = "this gateway copies nothing: " + status.reason();
      return List.of(new NodeProblem(ProblemCode.BRIDGE_FAILING, gateway.since, message));
    }
    return gateway.bridges.stream().flatMap(bridge -> bridge.problem().stream()).toList();
  }

  @Override
  public Optional<String> removeNode(String name) throws IOException {
    if (gateway.config.regional() == null) {
      return Optional.empty();
    }
    String sql = "DELETE FROM bridge_gateways WHERE name = ? COLLATE NOCASE";
    boolean isGateway = global().transact(List.of(Statement.of(sql, name))).getFirst() > 0;
    new ClusterTables(global()).deleteRetiredRegions();
    return Optional.of("removed the gateway " + name).filter(_ -> isGateway);
  }

  private BreakerRow breaker(Bridge bridge) throws IOException {
    return new BreakerRow(global(), bridge.query, gateway.config.region());
  }

  private Cluster global() throws IOException {
    return new Cluster(Objects.requireNonNull(gateway.config.global()));
  }

  @Override
  public List<WebRoute> webRoutes() {
    return List.of(monitor.heartbeatRoute());
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(new AdminRoute<BridgeRequest>(BridgeRequest::fromJson, this::handle));
  }

  private void handle(BridgeRequest request, Replies replies) throws IOException {
    if (gateway.config.regional() == null) {
      throw new IllegalStateException("this node is not a gateway; on a gateway, add --gateway");
    } else if (request.action().equals("status")) {
      replies.send(status());
      return;
    }
    Bridge bridge =
        gateway.bridges.stream()
            .filter(each -> each.query.name().equals(request.name()))
            .findFirst()
            .orElseThrow(
                () -> new IllegalArgumentException("there is no bridge " + request.name()));
    Reconciler.Status status = bridge.status;
    if (gateway.view() == null
        || status.state() == BridgeState.STARTING
        || status.state() == BridgeState.FAILING) {
      throw new IllegalStateException("the bridge is not running here; see `bridge status`");
    } else if (request.action().equals("held")) {
      for (RowChange each : status.held()) {
        String change = each.isUpdate() ? "update" : each.to().exists() ? "insert" : "delete";
        Row row = each.to().exists() ? each.to() : each.from();
        replies.send(new HeldChangeReply(change, row.named(status.columns())));
      }
    } else if (status.held().isEmpty()) {
      replies.log("the bridge holds nothing back");
    } else if (request.action().equals("release")) {
      breaker(bridge).release();
      replies.log("released " + status.held().size() + " changes");
    } else if (request.action().equals("discard")) {
      List<Row> keys = RowChange.keys(status.held(), change -> !change.isUpdate());
      breaker(bridge).resume(keys, status.state().toString());
      replies.log("discarded " + keys.size() + " insertions and deletions");
    } else {
      throw new IllegalArgumentException("unknown action " + request.action());
    }
  }

  private GatewayReply status() {
    Coordinator.Status status = gateway.status;
    return new GatewayReply(
        gateway.config.region(),
        status.state().toString(),
        status.reason(),
        status.regions().stream()
            .map(row ->
                new GatewayReply.Region(row.text(0), row.text(1), row.number(2), row.json().get(3)))
            .toList(),
        gateway.bridges.stream().map(BridgeComponent::describe).toList());
  }

  private static GatewayReply.BridgeStatus describe(Bridge bridge) {
    Reconciler.Status status = bridge.status;
    return new GatewayReply.BridgeStatus(
        bridge.query.name(),
        bridge.query.isUp() ? "up" : "down",
        bridge.query.table(),
        status.state().toString(),
        status.reason(),
        status.rows(),
        status.held().size());
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.gauge(
            "verdigris_bridge_active",
            "1 while this node is a gateway that may write, otherwise 0.",
            () -> gateway.view() == null ? 0 : 1),
        Metric.counter(
            "verdigris_bridge_written_rows_total",
            "Rows that this gateway has inserted, updated or deleted.",
            () -> gateway.rowsWritten.doubleValue()),
        Metric.gauge(
            "verdigris_bridge_held_rows",
            "Changes that circuit breakers hold back, or that were discarded.",
            () -> gateway.bridges.stream().mapToInt(each -> each.status.held().size()).sum()),
        Metric.gauge(
            "verdigris_bridge_regions",
            "Regions that this gateway knows, including its own.",
            () -> gateway.status.regions().size()),
        Metric.gauge(
            "verdigris_bridge_stale_seconds",
            "The longest time for which a region's data has not been current.",
            () ->
                gateway.status.regions().stream()
                    .filter(row -> RegionStatus.of(row.text(1)) != RegionStatus.CURRENT)
                    .mapToDouble(row -> (System.currentTimeMillis() - row.number(2)) / 1e3)
                    .max()
                    .orElse(0)));
  }
}
