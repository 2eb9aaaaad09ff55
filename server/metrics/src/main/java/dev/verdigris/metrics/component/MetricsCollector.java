package dev.verdigris.metrics.component;

import dev.verdigris.component.ComponentContext;
import dev.verdigris.listener.ListenerTls;
import dev.verdigris.metrics.Metrics;
import dev.verdigris.metrics.MetricsServer;
import dev.verdigris.metrics.MetricsSnapshot;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.PeerBehind;
import dev.verdigris.node.runtime.ProtocolSample;
import dev.verdigris.node.status.Sampler;
import dev.verdigris.sync.PeerLag;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the node's statistics for a scrape.
final class MetricsCollector implements MetricsSnapshot.Source {
  private final NodeContext node;

  /// These are read from the database, and a corrupt page must not fail the scrape that reports it.
  private final Sampler<Long> freePages;

  private final Sampler<Long> conflicts;
  private final Sampler<Long> discardedWrites;
  private final Sampler<Long> recentDiscards;

  MetricsCollector(NodeContext node) {
    this.node = node;
    freePages = new Sampler<>(() -> node.store().freePages().count(), 0L);
    conflicts = new Sampler<>(() -> node.store().conflictCount(), 0L);
    discardedWrites = new Sampler<>(() -> node.store().discardedWriteCount(), 0L);
    recentDiscards = new Sampler<>(() -> node.store().recentDiscardedWriteCount(), 0L);
  }

  /// Opens the Prometheus endpoint.
  static MetricsServer serve(
      InetSocketAddress address, ListenerTls tls, Metrics metrics, ComponentContext context)
      throws IOException {
    return new MetricsServer(
        address, tls, metrics, new MetricsCollector(context.node()), context.sockets());
  }

  @Override
  public @Nullable MetricsSnapshot take() throws InterruptedException {
    try {
      ProtocolSample sample = node.protocolSample();
      return new MetricsSnapshot(
          sample.stats(),
          sample.lag(),
          summary(sample.peersBehind()),
          node.store().stats(),
          node.transportStats(),
          node.liveQueries().list(),
          ioStats(),
          conflicts.get(),
          discardedWrites.get(),
          recentDiscards.get(),
          sample.missingMembers());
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

  private MetricsSnapshot.IoStats ioStats() throws InterruptedException {
    return new MetricsSnapshot.IoStats(
        node.settings().storage().database().toFile().length(),
        freePages.get(),
        node.droppedMessages(),
        node.skippedBroadcasts());
  }
}
