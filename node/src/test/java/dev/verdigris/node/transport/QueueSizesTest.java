package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.broadcast.BroadcastLimits;
import dev.verdigris.net.TransportLimits;
import dev.verdigris.statemachine.ProtocolConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueSizesTest {
  @ParameterizedTest
  @ValueSource(longs = {128, 256, 512, 1_024})
  void queuesForTwoPeersUseLessThanAQuarterOfTheHeap(long heapMib) {
    var sizes = new QueueSizes(heapMib << 20);
    ProtocolConfig node = sizes.scale(ProtocolConfig.DEFAULT);
    BroadcastLimits push = node.broadcast().limits();
    long perPeer =
        push.peerWaitingBytesMax() + sizes.scale(TransportLimits.DEFAULT).queuedUniBytes();

    assertThat(
            push.pendingBytesMax()
                + push.cacheBytesMax()
                + node.intake().waitingBytesMax()
                + 2 * perPeer)
        .isLessThan(sizes.heapBytes() / 4);
  }

  @Test
  void largeHeapKeepsDefaultLimitsExceptForTheApplyQueue() {
    var sizes = new QueueSizes(Long.MAX_VALUE);
    ProtocolConfig scaled = sizes.scale(ProtocolConfig.DEFAULT);

    assertThat(scaled.intake().waitingBytesMax()).isEqualTo(16 << 20);
    assertThat(scaled.with(ProtocolConfig.DEFAULT.intake())).isEqualTo(ProtocolConfig.DEFAULT);
    assertThat(sizes.scale(TransportLimits.DEFAULT)).isEqualTo(TransportLimits.DEFAULT);
  }
}
