package dev.verdigris.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LatenciesTest {
  @Test
  void percentilesUseNearestRank() {
    var latencies = new Latencies(new long[] {3_000_000, 1_000_000, 2_000_000, 4_000_000});
    assertThat(latencies.millis(0.5)).isEqualTo(2);
    assertThat(latencies.millis(0.51)).isEqualTo(3);
    assertThat(latencies.millis(0.99)).isEqualTo(4);
  }
}
