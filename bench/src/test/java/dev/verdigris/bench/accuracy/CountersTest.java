package dev.verdigris.bench.accuracy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CountersTest {
  private static final long MILLI = 1_000_000;

  private static Counters.OfHost host(long cpuMillis, long bytes) {
    return new Counters.OfHost(cpuMillis * MILLI, bytes);
  }

  @Test
  void scalesTheScoreToAllServicesAndDividesCountersByTheDuration() {
    var before =
        new Counters(
            1_000 * MILLI,
            "cpu  100 0 100 1000 10 0 0 0 7 0",
            500 * MILLI,
            List.of(host(100, 5_000), host(0, 0), host(0, 0)));
    var after =
        new Counters(
            11_000 * MILLI,
            "cpu  300 50 200 2400 110 0 50 100 99 0",
            700 * MILLI,
            List.of(host(1_000, 65_000), host(100, 10_000), host(200, 20_000)));

    assertThat(after.since(before, new Score(1, 2), new Score(0, 0.5)))
        .containsExactly(30.0, 10.0, 20.0, 5.0, 3_000.0, 2_000.0, 4.0, 2.0, 2.0, 25.0)
        .hasSameSizeAs(FleetReport.COLUMNS);
  }

  @Test
  void readsTheBytesOfOnePortWithoutEthernetHeaders() {
    String devices =
        """
        consul_12:   99999     999    0    0    0     0          0         0  1 1 0 0 0 0 0 0
        consul_1:    1140      10    0    0    0     0          0         0  7 7 0 0 0 0 0 0
        """;

    assertThat(Counters.received(devices, "consul_1")).isEqualTo(1_000);
  }
}
