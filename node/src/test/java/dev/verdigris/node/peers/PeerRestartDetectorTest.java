package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import org.junit.jupiter.api.Test;

class PeerRestartDetectorTest {
  private final PeerRestartDetector lives = new PeerRestartDetector();

  private static Identity life(int port, long birth) {
    return new Identity(
        new ActorId(0, 1),
        NodeAddress.of(new byte[] {127, 0, 0, 1}, port),
        new Timestamp(birth),
        ClusterId.DEFAULT);
  }

  @Test
  void onlyALaterLifeOnAnotherConnectionIsARestart() {
    assertThat(lives.hasRestarted(life(1, 10), 1)).isFalse();
    assertThat(lives.hasRestarted(life(1, 10), 1)).isFalse();
    assertThat(lives.hasRestarted(life(2, 11), 2)).isFalse();
    assertThat(lives.hasRestarted(life(1, 11), 3)).isTrue();
    assertThat(lives.hasRestarted(life(1, 10), 1)).isFalse();
    assertThat(lives.hasRestarted(life(1, 11), 3)).isFalse();
  }

  @Test
  void whoWasHeldForDeadAndSpeaksOnTheSameConnectionHasNotRestarted() {
    assertThat(lives.hasRestarted(life(1, 10), 1)).isFalse();
    assertThat(lives.hasRestarted(life(1, 11), 1)).isFalse();
    assertThat(lives.hasRestarted(life(1, 11), 2)).as("the peer has only reconnected").isFalse();
    assertThat(lives.hasRestarted(life(1, 12), 2)).isFalse();
    assertThat(lives.hasRestarted(life(1, 13), 3)).isTrue();
  }

  @Test
  void theAddressHeardFromLeastRecentlyIsForgottenAtTheLimit() {
    for (int port = 0; port <= PeerRestartDetector.PEERS_MAX; port++) {
      lives.hasRestarted(life(port, 1), port);
    }
    assertThat(lives.hasRestarted(life(0, 2), -1)).isFalse();
    assertThat(lives.hasRestarted(life(PeerRestartDetector.PEERS_MAX, 2), -2)).isTrue();
  }
}
