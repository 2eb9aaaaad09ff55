package dev.verdigris.metrics.component;

import dev.verdigris.metrics.Metrics;
import dev.verdigris.metrics.MetricsServer;
import dev.verdigris.metrics.MetricsSnapshot;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.PeerBehind;
import dev.verdigris.sync.LagView;
import dev.verdigris.sync.PeerLag;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the node's statistics for a scrape.
record MetricsCollector(NodeContext node) implements MetricsSnapshot.Source {
  /// Opens the Prometheus endpoint.
  static MetricsServer serve(InetSocketAddress address, Metrics metrics, NodeContext node)
      throws IOException {
    return new MetricsServer(address, metrics, new MetricsCollector(node));
  }

  @Override
  public @Nullable MetricsSnapshot take() throws InterruptedException {
    try {
      LagView lag = node.lag();
      return new MetricsSnapshot(
          node.protocolStats(),
          lag,
          summary(node.peersBehind()),
          node.store().stats(),
          node.transportStats(),
          node.liveQueries().list(),
          ioStats(),
          node.store().conflictCount());
    } catch (NodeStoppingException _) {
      return null;
    }
  }

  private static MetricsSnapshot.PeersBehind summary(List<PeerBehind> peers) {
    List<PeerLag.Behind> behind =
        peers.stream()
            .flatMap(peer -> Stream.ofNullable(peer.behind()))
            .filter(peer -> peer.versions() > 0)
            .toList();
    return new MetricsSnapshot.PeersBehind(
        behind.size(),
        behind.stream().mapToLong(PeerLag.Behind::versions).max().orElse(0),
        behind.stream().map(PeerLag.Behind::age).max(Duration::compareTo).orElse(Duration.ZERO));
  }

  private MetricsSnapshot.IoStats ioStats() {
    return new MetricsSnapshot.IoStats(
        node.settings().storage().database().toFile().length(),
        node.store().freePages().count(),
        node.droppedMessages(),
        node.skippedBroadcasts());
  }
}
