package dev.verdigris.http.component;

import dev.verdigris.component.ComponentContext;
import dev.verdigris.http.HealthStatus;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.PeerBehind;
import dev.verdigris.node.runtime.ProtocolSample;
import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.node.status.LocalView.Requirement;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.sync.PeerLag;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Combines the store's health with the node's replication and membership status.
record NodeHealthProvider(ComponentContext context) implements HealthStatus.Source {
  /// The maximum number of lagging peers in a health response.
  private static final int PEERS_MAX = 100;

  @Override
  public HealthStatus current() throws InterruptedException {
    NodeContext node = context.node();
    ProtocolSample sample = node.protocolSample();
    return new HealthStatus(
        context.health(),
        node.store().diskSpace(),
        sample.lag().versions(),
        sample.lag().age(),
        sample.stats().swim().alive(),
        node.replicationDelayP99(),
        sample.stats().intake().waiting(),
        mostBehind(sample.peersBehind()));
  }

  @Override
  public List<NodeProblem> problems() {
    return context.node().problems().list();
  }

  @Override
  public boolean isReady() {
    return context.node().view().meets(Requirement.ONCE_COMPLETE);
  }

  @Override
  public boolean isJoining() {
    CatchUpStatus catchUp = context.node().catchUp();
    return !catchUp.isReady() && !catchUp.hasEverCaughtUp();
  }

  @Override
  public boolean isServing() {
    return context.isReady();
  }

  private static List<HealthStatus.Peer> mostBehind(List<PeerBehind> peers) {
    return peers.stream()
        .flatMap(NodeHealthProvider::toPeerIfBehind)
        .sorted(Comparator.comparingLong(HealthStatus.Peer::versions).reversed())
        .limit(PEERS_MAX)
        .toList();
  }

  private static Stream<HealthStatus.Peer> toPeerIfBehind(PeerBehind peer) {
    PeerLag.Behind behind = peer.behind();
    return behind == null || behind.versions() == 0
        ? Stream.of()
        : Stream.of(
            new HealthStatus.Peer(peer.actor().toUuidString(), behind.versions(), behind.age()));
  }
}
