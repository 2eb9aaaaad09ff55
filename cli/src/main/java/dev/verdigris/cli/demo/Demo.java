package dev.verdigris.cli.demo;

import dev.verdigris.cli.input.Table;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.NodeStatus;
import dev.verdigris.cli.nodes.Polling;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the phases of the demo on a prepared cluster.
public final class Demo {
  public static final int NODES = 3;

  /// The size of the workload.
  ///
  /// @param changesPerNode the number of transactions on each of the three nodes
  /// @param changesDuringOutage the number of transactions on each remaining node while one is down
  /// @param idleProbes the number of rows written to measure latency on the idle cluster
  public record Size(int changesPerNode, int changesDuringOutage, int idleProbes) {
    public static final Size DEFAULT = new Size(400, 150, 120);
  }

  /// Nodes that have not converged after this time are assumed to have diverged.
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private record LoadResult(WriteStats loaded, WriteStats changed, Latencies latencies) {}

  private final LocalCluster cluster;
  private final List<Table> tables;
  private final Workload workload;
  private final Size size;
  private final Progress progress;

  public Demo(LocalCluster cluster, List<Table> tables, Size size, Progress progress) {
    this.cluster = cluster;
    this.size = size;
    this.tables = List.copyOf(tables);
    this.workload = new Workload(tables);
    this.progress = progress;
  }

  /// Returns the schema of the demo cluster.
  public static String schema(List<Table> tables) {
    return Stream.concat(tables.stream(), Stream.of(LatencyProbe.TABLE, Workload.NUMBERS))
        .map(Table::createSql)
        .collect(Collectors.joining("\n", "", "\n" + RoutingDemo.SCHEMA));
  }

  /// Starts the nodes, shows discovery and routing, runs the replication phases and prints their report.
  ///
  /// @param startNanos the [System#nanoTime] at which the demo started
  /// @return whether all nodes converged
  public boolean run(long startNanos, PrintWriter out) throws IOException, InterruptedException {
    Progress.Step starting = progress.step("starting " + NODES + " nodes", 0);
    cluster.setDiscovery(LocalCluster.Discovery.RANDOM_PORTS);
    cluster.setExtraConfig(_ -> RoutingDemo.CONFIG);
    cluster.start();
    starting.finish();
    DiscoveryDemo.run(cluster, out);
    RoutingDemo.run(cluster, out);
    out.println("\nReplication: the catalog is SQL tables, and yours replicate the same way.\n");
    out.flush();
    Report report = runPhases(startNanos);
    report.print(out);
    return report.hasConverged();
  }

  private Report runPhases(long startNanos) throws IOException, InterruptedException {
    List<NodeProcess> nodes = cluster.nodes();
    try (var live = new LiveView(nodes.getLast())) {
      progress.setStatus(live::toString);
      return runPhases(startNanos, nodes, live);
    }
  }

  private Report runPhases(long startNanos, List<NodeProcess> nodes, LiveView live)
      throws IOException, InterruptedException {
    var probe = new LatencyProbe(nodes);

    LoadResult busy = runUnderLoad(nodes, probe);
    Progress.Step idling = progress.step("measuring while idle", 0);
    Latencies idle = probe.measure(size.idleProbes());
    idling.finish();

    NodeProcess victim = nodes.get(1);
    Traffic before = Traffic.of(victim.status());
    Outage outage = killAndRecover(victim);
    Progress.Step comparing = progress.step("comparing", 0);
    awaitEqualDigests();
    boolean isLiveCorrect = Polling.until(live::isCorrect, POLL_INTERVAL, CONVERGENCE_TIMEOUT);
    comparing.finish();
    var perNode = new ArrayList<Report.PerNode>();
    for (NodeProcess node : nodes) {
      Traffic traffic = Traffic.of(node.status());
      perNode.add(
          new Report.PerNode(
              node.name(), node == victim ? before.plus(traffic) : traffic, node.digest()));
    }
    return new Report(
        tables.stream().map(Table::source).toList(),
        busy.loaded(),
        busy.changed(),
        busy.latencies(),
        idle,
        new Report.Live(live.changes(), live.toString(), isLiveCorrect),
        outage,
        perNode,
        since(startNanos));
  }

  /// Runs the workload while measuring replication latency.
  private LoadResult runUnderLoad(List<NodeProcess> nodes, LatencyProbe probe)
      throws InterruptedException {
    var finished = new AtomicBoolean();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Latencies> probing = threads.submit(() -> probe.measure(finished::get));
      try {
        Progress.Step loading = progress.step("loading rows on node 1", workload.rows());
        WriteStats loaded = workload.load(nodes.getFirst(), loading);
        loading.finish();
        Progress.Step changing =
            progress.step(
                "updating and deleting on all nodes", (long) size.changesPerNode() * nodes.size());
        WriteStats changed = workload.change(nodes, size.changesPerNode(), changing);
        changing.finish();
        finished.set(true);
        return new LoadResult(loaded, changed, Tasks.result(probing));
      } finally {
        finished.set(true);
      }
    }
  }

  private Outage killAndRecover(NodeProcess victim) throws IOException, InterruptedException {
    NodeStatus last = victim.status();
    victim.kill();
    List<NodeProcess> others = cluster.nodes().stream().filter(node -> node != victim).toList();
    Progress.Step writing =
        progress.step(
            "writing while " + victim.name() + " is down",
            1 + (long) size.changesDuringOutage() * others.size());
    WriteStats missed =
        workload.changeWithLargeTransaction(others, size.changesDuringOutage(), writing);
    writing.finish();
    awaitSameVersions(others);
    NodeStatus goal = others.getFirst().status();

    Progress.Step recovering =
        progress.step(victim.name() + " starts and catches up", last.versionsBehind(goal));
    long started = System.nanoTime();
    victim.start();
    victim.awaitReady();
    Duration start = since(started);
    long ready = System.nanoTime();
    boolean caughtUp =
        Polling.until(() -> hasCaughtUp(victim.status(), goal), POLL_INTERVAL, CONVERGENCE_TIMEOUT);
    if (!caughtUp) {
      throw victim.failed("has not caught up after " + CONVERGENCE_TIMEOUT.toSeconds() + " s");
    }
    Duration catchUp = since(ready);
    recovering.finish();
    return new Outage(victim.name(), missed, last.versionsBehind(goal), start, catchUp);
  }

  private static boolean hasCaughtUp(NodeStatus node, NodeStatus goal) {
    return node.isComplete() && node.versionsBehind(goal) == 0;
  }

  /// Waits until all of `nodes` have the same versions. A timeout is not an error here, because the
  /// report shows the difference.
  private static void awaitSameVersions(List<NodeProcess> nodes) throws InterruptedException {
    Polling.until(
        () -> {
          List<NodeStatus> all = nodes.stream().map(NodeProcess::status).toList();
          return all.stream()
              .allMatch(one -> all.stream().allMatch(other -> hasCaughtUp(one, other)));
        },
        POLL_INTERVAL,
        CONVERGENCE_TIMEOUT);
  }

  private void awaitEqualDigests() throws InterruptedException {
    awaitSameVersions(cluster.nodes());
    Polling.until(
        () -> cluster.nodes().stream().map(NodeProcess::digest).distinct().count() == 1,
        POLL_INTERVAL,
        CONVERGENCE_TIMEOUT);
  }

  private static Duration since(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
