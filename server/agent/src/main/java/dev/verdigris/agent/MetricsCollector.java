package dev.verdigris.agent;

import dev.verdigris.http.HttpServer;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.metrics.MetricsSnapshot;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.Store;
import dev.verdigris.sync.LagView;
import dev.verdigris.sync.PeerLag;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks all parts of the node for their figures.
///
/// @param database its file
record MetricsCollector(
    Loop loop,
    Inbox inbox,
    Store store,
    LiveQueries live,
    QuicTransport transport,
    LocalChangePublisher producer,
    HttpServer http,
    TemplateFiles templates,
    Backups backups,
    Path database)
    implements MetricsSnapshot.Source {
  @Override
  public @Nullable MetricsSnapshot take() throws InterruptedException {
    LagView lag = loop.askNow(NodeStateMachine::lag);
    ProtocolStats node = loop.ask(NodeStateMachine::stats);
    List<PeerBehind> peers = loop.askNow(LoopCaller::peersBehind);
    return lag == null || node == null || peers == null
        ? null
        : new MetricsSnapshot(
            node,
            lag,
            summary(peers),
            store.stats(),
            transport.stats(),
            live.list(),
            templates.figures(),
            backups.figures(),
            edges(),
            store.conflictCount());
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

  private MetricsSnapshot.Edges edges() {
    return new MetricsSnapshot.Edges(
        database.toFile().length(),
        store.freePages().count(),
        inbox.dropped(),
        producer.skipped(),
        http.openConnections(),
        http.openResults());
  }
}
