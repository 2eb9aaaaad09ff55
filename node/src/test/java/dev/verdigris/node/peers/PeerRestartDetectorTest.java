package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import org.junit.jupiter.api.Test;

class PeerRestartDetectorTest {
  private final PeerRestartDetector detector = new PeerRestartDetector();

  private static Identity identity(int port, long generation) {
    return new Identity(
        new ActorId(0, 1),
        NodeAddress.of(new byte[] {127, 0, 0, 1}, port),
        new Timestamp(generation),
        ClusterId.DEFAULT);
  }

  @Test
  void onlyLaterGenerationOnNewConnectionIsARestart() {
    assertThat(detector.hasRestarted(identity(1, 10), 1)).isFalse();
    assertThat(detector.hasRestarted(identity(1, 10), 1)).isFalse();
    assertThat(detector.hasRestarted(identity(2, 11), 2)).isFalse();
    assertThat(detector.hasRestarted(identity(1, 11), 3)).isTrue();
    assertThat(detector.hasRestarted(identity(1, 10), 1)).isFalse();
    assertThat(detector.hasRestarted(identity(1, 11), 3)).isFalse();
  }

  @Test
  void newGenerationOnSameConnectionIsNotARestart() {
    assertThat(detector.hasRestarted(identity(1, 10), 1)).isFalse();
    assertThat(detector.hasRestarted(identity(1, 11), 1)).isFalse();
    assertThat(detector.hasRestarted(identity(1, 11), 2))
        .as("the peer has only reconnected")
        .isFalse();
    assertThat(detector.hasRestarted(identity(1, 12), 2)).isFalse();
    assertThat(detector.hasRestarted(identity(1, 13), 3)).isTrue();
  }

  @Test
  void evictsLeastRecentlySeenAddressAtLimit() {
    for (int port = 0; port <= PeerRestartDetector.PEERS_MAX; port++) {
      detector.hasRestarted(identity(port, 1), port);
    }
    assertThat(detector.hasRestarted(identity(0, 2), -1)).isFalse();
    assertThat(detector.hasRestarted(identity(PeerRestartDetector.PEERS_MAX, 2), -2)).isTrue();
  }
}
