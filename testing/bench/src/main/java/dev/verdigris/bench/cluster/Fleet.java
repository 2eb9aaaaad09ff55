package dev.verdigris.bench.cluster;

import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.NodeStatus;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.client.ClientException;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The node processes of one scenario.
final class Fleet implements AutoCloseable {
  private static final Duration CONVERGENCE_POLL_INTERVAL = Duration.ofMillis(100);

  private final LocalCluster cluster;

  /// Creates directories and certificates without starting any node.
  Fleet(int nodes, String schema, NetworkSettings network) throws IOException {
    try {
      cluster =
          LocalCluster.prepare(
              Topology.complete(nodes, network.link()), schema, false, network.seed());
    } catch (TlsException failure) {
      throw new IOException("cannot generate certificates", failure);
    }
  }

  /// Starts the first `count` nodes.
  void start(int count) throws IOException, InterruptedException {
    cluster.start(count);
  }

  List<NodeProcess> nodes() {
    return cluster.nodes();
  }

  List<URI> apis() {
    return cluster.nodes().stream().map(NodeProcess::api).toList();
  }

  List<Path> databases() {
    return cluster.nodes().stream().map(node -> node.files().database()).toList();
  }

  String token() {
    return cluster.token();
  }

  TransactionClient api() {
    return new TransactionClient(cluster.token());
  }

  /// Subscribes on a node to the probe rows of the first writer.
  ///
  /// @param rows the expected number of rows
  ProbeSubscriber subscribe(int node, int rows) {
    return new ProbeSubscriber(apis().get(node), cluster.token(), rows);
  }

  /// Waits until all of `nodes` have the same versions, with no gaps or partial versions.
  void awaitConvergence(List<NodeProcess> nodes, Duration limit) throws InterruptedException {
    boolean converged =
        Polling.until(
            () -> {
              nodes.forEach(NodeProcess::requireRunning);
              try {
                NodeStatus first = nodes.getFirst().status();
                return first.isComplete()
                    && nodes.stream()
                        .skip(1)
                        .map(NodeProcess::status)
                        .allMatch(
                            status -> status.isComplete() && status.heads().equals(first.heads()));
              } catch (ClientException _) {
                return false; // a node is restarting from a peer's snapshot
              }
            },
            CONVERGENCE_POLL_INTERVAL,
            limit);
    if (!converged) {
      throw new IllegalStateException(
          "the nodes have not converged after " + limit.toSeconds() + " s");
    }
  }

  Duration cpu() {
    return cluster.nodes().stream().map(NodeProcess::cpu).reduce(Duration.ZERO, Duration::plus);
  }

  long duplicates() {
    return cluster.nodes().stream()
        .filter(NodeProcess::isRunning)
        .mapToLong(node -> node.status().duplicates())
        .sum();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
