package dev.verdigris.agent;

import dev.verdigris.http.Vitals;
import dev.verdigris.statemachine.Node;
import dev.verdigris.statemachine.NodeStats;
import dev.verdigris.store.Store;
import dev.verdigris.sync.LagView;
import dev.verdigris.sync.PeerLag;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks the store whether it can write, and the node how it does among the others.
record VitalsOfNode(Store store, Loop loop, RecentLag lag) implements Vitals.Source {
    /// Of those that are behind us, so many are named.
    private static final int PEERS_MAX = 100;

    @Override
    public @Nullable Vitals take() throws InterruptedException {
        LagView behind = loop.askNow(Node::lag);
        NodeStats stats = loop.ask(Node::stats);
        List<PeerBehind> peers = loop.askNow(NodeQuestions::peersBehind);
        return behind == null || stats == null || peers == null ? null
                : new Vitals(store.health(), store.room(), behind.versions(), behind.age(),
                        stats.swim().alive(), lag.p99(), stats.intake().waiting(), worst(peers));
    }

    private static List<Vitals.Peer> worst(List<PeerBehind> peers) {
        return peers.stream()
                .flatMap(VitalsOfNode::named)
                .sorted(Comparator.comparingLong(Vitals.Peer::versions).reversed())
                .limit(PEERS_MAX).toList();
    }

    private static Stream<Vitals.Peer> named(PeerBehind peer) {
        PeerLag.Behind behind = peer.behind();
        return behind == null || behind.versions() == 0 ? Stream.of()
                : Stream.of(new Vitals.Peer(
                        peer.actor().toUuidString(), behind.versions(), behind.age()));
    }
}
