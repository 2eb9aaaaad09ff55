package dev.verdigris.agent;

import dev.verdigris.http.HttpServer;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.metrics.Figures;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.statemachine.Node;
import dev.verdigris.statemachine.NodeStats;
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
record FiguresOfAll(Loop loop, Inbox inbox, Store store, LiveQueries live, QuicTransport transport,
        Producer producer, HttpServer http, TemplateFiles templates, Backups backups,
        Path database)
        implements Figures.Source {
    @Override
    public @Nullable Figures take() throws InterruptedException {
        LagView lag = loop.askNow(Node::lag);
        NodeStats node = loop.ask(Node::stats);
        List<PeerBehind> peers = loop.askNow(NodeQuestions::peersBehind);
        return lag == null || node == null || peers == null ? null
                : new Figures(node, lag, summary(peers), store.stats(), transport.stats(),
                        live.list(), templates.figures(), backups.figures(), edges(),
                        store.conflictCount());
    }

    private static Figures.PeersBehind summary(List<PeerBehind> peers) {
        List<PeerLag.Behind> behind = peers.stream()
                .flatMap(peer -> Stream.ofNullable(peer.behind()))
                .filter(peer -> peer.versions() > 0).toList();
        return new Figures.PeersBehind(behind.size(),
                behind.stream().mapToLong(PeerLag.Behind::versions).max().orElse(0),
                behind.stream().map(PeerLag.Behind::age).max(Duration::compareTo)
                        .orElse(Duration.ZERO));
    }

    private Figures.Edges edges() {
        return new Figures.Edges(database.toFile().length(), store.freePages().count(),
                inbox.dropped(), producer.skipped(), http.openConnections(), http.openResults());
    }
}
