package dev.verdigris.sim.stats;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.SyncMessage;
import org.junit.jupiter.api.Test;

class TrafficTest {
  @Test
  void everyMessageIsAcknowledged() {
    var traffic = new Traffic();
    traffic.add(new SyncMessage.RequestDone());
    assertThat(transportPackets(traffic)).isOne();
  }

  private static long transportPackets(Traffic traffic) {
    return requireNonNull(traffic.amounts().get(Traffic.Kind.TRANSPORT)).messages();
  }
}
