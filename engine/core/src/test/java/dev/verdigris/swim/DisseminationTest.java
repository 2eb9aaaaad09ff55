package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import org.junit.jupiter.api.Test;

class DisseminationTest {
  private static final int UPDATE_BYTES = PacketSize.of(updateFor(1));

  private static MemberUpdate updateFor(int actor) {
    return updateFor(actor, Liveness.ALIVE);
  }

  private static MemberUpdate updateFor(int actor, Liveness liveness) {
    return new MemberUpdate(
        new Identity(
            SwimCluster.actor(actor),
            SwimCluster.address(actor),
            new Timestamp(1),
            ClusterId.DEFAULT),
        0,
        liveness);
  }

  @Test
  void leastSentUpdateGoesFirst() {
    var queue = new Dissemination(10);
    queue.add(updateFor(1));
    queue.add(updateFor(2));
    assertThat(queue.take(UPDATE_BYTES, 3)).containsExactly(updateFor(1));
    assertThat(queue.take(UPDATE_BYTES, 3)).containsExactly(updateFor(2));
    queue.add(updateFor(3));
    assertThat(queue.take(2 * UPDATE_BYTES, 3)).containsExactly(updateFor(3), updateFor(1));
  }

  @Test
  void updateIsRemovedAfterLastTransmission() {
    var queue = new Dissemination(10);
    queue.add(updateFor(1));
    for (int i = 0; i < 3; i++) {
      assertThat(queue.take(UPDATE_BYTES, 3)).hasSize(1);
    }
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void newerUpdateReplacesOlderAndResetsSendCount() {
    var queue = new Dissemination(10);
    queue.add(updateFor(1));
    queue.take(UPDATE_BYTES, 2);
    queue.add(updateFor(1, Liveness.DOWN));
    assertThat(queue.take(10 * UPDATE_BYTES, 2)).containsExactly(updateFor(1, Liveness.DOWN));
    assertThat(queue.take(10 * UPDATE_BYTES, 2)).containsExactly(updateFor(1, Liveness.DOWN));
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void takesOnlyUpdatesThatFit() {
    var queue = new Dissemination(10);
    queue.add(updateFor(1));
    assertThat(queue.take(UPDATE_BYTES - 1, 3)).isEmpty();
    assertThat(queue.take(2 * UPDATE_BYTES - 1, 3)).hasSize(1);
  }

  @Test
  void fullQueueEvictsMostSentUpdate() {
    var queue = new Dissemination(2);
    queue.add(updateFor(1));
    queue.take(UPDATE_BYTES, 5);
    queue.add(updateFor(2));
    queue.add(updateFor(3));
    assertThat(queue.size()).isEqualTo(2);
    assertThat(queue.has(SwimCluster.actor(1))).isFalse();
  }
}
