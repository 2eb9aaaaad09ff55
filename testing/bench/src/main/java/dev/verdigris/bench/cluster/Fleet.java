package dev.verdigris.bench.cluster;

import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.NodeStatus;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.cli.nodes.Waiting;
import dev.verdigris.client.ClientException;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The nodes of one scenario.
final class Fleet implements AutoCloseable {
  private static final Duration AGREE_PAUSE = Duration.ofMillis(100);

  private final LocalCluster cluster;

  /// Makes folders and certificates; nothing runs yet.
  Fleet(int nodes, String schema, WireSettings wire) throws IOException {
    try {
      cluster =
          LocalCluster.prepare(Topology.complete(nodes, wire.link()), schema, false, wire.seed());
    } catch (TlsException failure) {
      throw new IOException("cannot make certificates", failure);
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

  Api api() {
    return new Api(cluster.token());
  }

  /// Follows the probe rows of the first writer on a node.
  ///
  /// @param rows how many there will be
  Follower follow(int node, int rows) {
    return new Follower(apis().get(node), cluster.token(), rows);
  }

  /// Waits until all of `nodes` hold the same versions, whole.
  void awaitAgreement(List<NodeProcess> nodes, Duration limit) throws InterruptedException {
    boolean agreed =
        Waiting.until(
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
                return false; // one begins anew with what a peer has given it
              }
            },
            AGREE_PAUSE,
            limit);
    if (!agreed) {
      throw new IllegalStateException("the nodes do not agree after " + limit.toSeconds() + " s");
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
