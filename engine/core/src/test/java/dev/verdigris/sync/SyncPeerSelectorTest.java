package dev.verdigris.sync;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Peer;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SyncPeerSelectorTest {
  private static final int FARTHEST = 5;

  private final LagTracker lag =
      new LagTracker(actor(0), new VersionVectorView(new TreeMap<>()), new HybridClock(() -> 1));
  private final SyncPeerSelector selector = new SyncPeerSelector(new SplittableRandom(1));

  private static Peer peer(int number, int ring) {
    return new Peer(actor(number), new NodeAddress(0, number, 1), null, ring);
  }

  private Map<ActorId, Integer> rounds(List<Peer> peers, int count) {
    var attempts = new HashMap<ActorId, Integer>();
    Moment now = Moment.START;
    for (int i = 0; i < count; i++) {
      now = now.plus(Duration.ofSeconds(1));
      for (Peer peer : selector.pick(peers, Set.of(), 1, lag, now)) {
        selector.recordAttempt(peer.actor(), now);
        attempts.merge(peer.actor(), 1, Integer::sum);
      }
    }
    return attempts;
  }

  @Test
  void prefersNearPeersWithoutStarvingDistantOnes() {
    List<Peer> peers =
        IntStream.rangeClosed(1, 10).mapToObj(i -> peer(i, i <= 5 ? 0 : FARTHEST)).toList();
    Map<ActorId, Integer> attempts = rounds(peers, 1_000);
    for (int i = 1; i <= 5; i++) {
      assertThat(attempts.get(actor(i))).isBetween(110, 190);
      assertThat(attempts.get(actor(5 + i))).isBetween(15, 90);
    }
  }

  @Test
  void equallyDistantPeersAlternate() {
    Map<ActorId, Integer> attempts = rounds(List.of(peer(1, 2), peer(2, 2)), 100);
    assertThat(attempts.get(actor(1))).isBetween(49, 51);
  }

  @Test
  void writerOfMissingVersionsIsPreferredToNearerPeer() {
    lag.onVersionReported(actor(2), new DbVersion(3), Moment.START);
    assertThat(
            selector.pick(List.of(peer(1, 0), peer(2, FARTHEST)), Set.of(), 1, lag, Moment.START))
        .containsExactly(peer(2, FARTHEST));
  }

  @Test
  void skipsPeersWithOpenSession() {
    List<Peer> peers = List.of(peer(1, 0), peer(2, 0), peer(3, 0));
    assertThat(selector.pick(peers, Set.of(actor(1), actor(3)), 3, lag, Moment.START))
        .containsExactly(peer(2, 0));
  }
}
