package dev.verdigris.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.Measurement;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class ClusterBenchTest {
  @Test
  @Tag("long")
  void shortRunMeasuresReplicationLatencyOnThreeNodes() throws IOException, InterruptedException {
    var network = new NetworkSettings(Duration.ofMillis(20), 0.01, 1);
    var scenario =
        new SteadyLoad(
            "short",
            3,
            60,
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Double.NaN,
            60_000,
            network);
    var progress = new ArrayList<String>();
    List<Measurement> measurements = scenario.run(progress::add);
    assertThat(progress)
        .containsExactly("short: starting 3 nodes", "short: warming up", "short: writing 60 rows");
    assertThat(measurement(measurements, "commit to visible elsewhere max").value())
        .as("at least the network delay")
        .isBetween(19.0, 60_000.0);
    assertThat(measurement(measurements, "commit to visible elsewhere p99").isMet()).isTrue();
    assertThat(measurement(measurements, "request to visible elsewhere p50").value())
        .isGreaterThan(measurement(measurements, "commit to visible elsewhere p50").value());
    assertThat(measurement(measurements, "poll interval p50").value()).isPositive();
    assertThat(measurement(measurements, "CPU of all nodes per transaction").value()).isPositive();
    assertThat(measurement(measurements, "CPU of the bench per transaction").value()).isPositive();
  }

  private static Measurement measurement(List<Measurement> measurements, String name) {
    return measurements.stream()
        .filter(measurement -> measurement.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void percentilesUseNearestRank() {
    var latencies = new Latencies(new long[] {3_000_000, 1_000_000, 2_000_000, 4_000_000});
    assertThat(latencies.millis(0.5)).isEqualTo(2);
    assertThat(latencies.millis(0.51)).isEqualTo(3);
    assertThat(latencies.millis(0.99)).isEqualTo(4);
    assertThat(latencies.measurements("x", 2.0, 3.9))
        .extracting(Measurement::isMet)
        .containsExactly(true, false, null);
  }

  @Test
  void rejectsTotalPacketLoss() {
    assertThatThrownBy(() -> new NetworkSettings(Duration.ZERO, 1, 1))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
