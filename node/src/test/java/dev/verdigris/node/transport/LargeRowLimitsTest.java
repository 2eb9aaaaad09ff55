package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.SyncId;
import org.junit.jupiter.api.Test;

class LargeRowLimitsTest {
  private static final long LARGE = Long.MAX_VALUE;

  @Test
  void oneSessionPerDirectionTransfersLargeRows() {
    var limits = new LargeRowLimits();
    var first = new SyncId(SyncId.Role.SERVER, 1);
    var second = new SyncId(SyncId.Role.SERVER, 2);

    assertThat(limits.admit(first, LARGE)).isTrue();
    assertThat(limits.admit(second, LARGE)).isFalse();
    assertThat(limits.admit(second, 3 << 20)).isTrue();
    assertThat(limits.admit(first, LARGE)).isTrue();
    assertThat(limits.admit(new SyncId(SyncId.Role.CLIENT, 1), LARGE)).isTrue();

    limits.release(first);
    assertThat(limits.admit(second, LARGE)).isTrue();
  }
}
