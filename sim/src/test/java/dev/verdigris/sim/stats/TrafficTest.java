package dev.verdigris.sim.stats;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.SyncMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TrafficTest {
  @Test
  void everyMessageIsAcknowledged() {
    var traffic = new Traffic();
    traffic.add(new SyncMessage.RequestDone());
    assertThat(transportPackets(traffic)).isOne();
  }

  @Test
  void keepAlivesGrowWithTheCluster() {
    assertThat(keepAlivesPerNodeAndSecond(5)).isZero();
    assertThat(keepAlivesPerNodeAndSecond(200)).isBetween(9.0, 11.0);
    assertThat(keepAlivesPerNodeAndSecond(800)).isBetween(46.0, 53.0);
  }

  private static double keepAlivesPerNodeAndSecond(int nodes) {
    var traffic = new Traffic();
    for (int i = 0; i < 100; i++) {
      traffic.addKeepAlives(nodes, Duration.ofMillis(100));
    }
    return transportPackets(traffic) / 2.0 / nodes / 10;
  }

  private static long transportPackets(Traffic traffic) {
    return requireNonNull(traffic.amounts().get(Traffic.Kind.TRANSPORT)).messages();
  }
}
