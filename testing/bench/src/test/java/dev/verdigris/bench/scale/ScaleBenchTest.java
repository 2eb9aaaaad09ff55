package dev.verdigris.bench.scale;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The whole experiment takes minutes in real time, so only the simulated nodes run it here.
class ScaleBenchTest {
  private static final ScaleSettings SETTINGS =
      new ScaleSettings(12, 2, Duration.ofSeconds(5), 1, 1, 1);

  @Test
  @Tag("long")
  void simulatedExperimentMeasuresEveryPhase() throws Exception {
    Results results = ScaleBench.simulate(SETTINGS, 1);
    assertThat(value(results, Phase.IDLE, "membership messages per node and s"))
        .isBetween(8.0, 9.0);
    assertThat(value(results, Phase.WRITES, "copies pushed per write")).isBetween(11.0, 13.0);
    assertThat(value(results, Phase.CRASHES, "detection by each node, p50, s")).isBetween(2.0, 5.0);
    assertThat(value(results, Phase.LONG_PARTITION, "until all have all writes, s"))
        .isBetween(0.2, 30.0);

    var header = new ReportHeader("scale", Machine.current(), Instant.EPOCH, Duration.ZERO);
    var report = new ScaleReport(header, SETTINGS, results, List.of(results));
    assertThat(report.table()).containsPattern("healthy members marked down +0 +0 +0 to 0");
    assertThat(report.json()).contains("\"phase\":\"long partition\"");
  }

  @Test
  @Tag("long")
  void embeddedNodesReplicateUnlessPartitioned(@TempDir Path directory) throws Exception {
    try (var cluster = new EmbeddedCluster(directory, new UndilatedClock(), 1)) {
      cluster.open(3);
      cluster.start(0);
      cluster.start(1);
      await(cluster, () -> cluster.stats(0).peers() == 1 && cluster.stats(1).peers() == 1);

      cluster.partition(Set.of(1));
      await(cluster, () -> cluster.stats(0).peers() == 0);
      cluster.write(1);
      await(cluster, () -> hasWrite(cluster, 1));
      assertThatThrownBy(() -> cluster.digest(0)).hasMessageContaining("node 0 has 0 rows");

      cluster.heal();
      cluster.start(2); // It contacts both at once, which is faster than their own retries.
      await(cluster, () -> hasWrite(cluster, 2));
      assertThat(cluster.digest(2)).isEqualTo(cluster.digest(1));
      assertThat(cluster.sent().networkBytes()).isPositive();
    }
  }

  @Test
  void settingsWithoutWritesAreRejected() {
    assertThatThrownBy(() -> new ScaleSettings(200, 0, Duration.ofSeconds(15), 3, 1, 5))
        .hasMessageContaining("--rate");
  }

  private static final class UndilatedClock implements ProcessClock {
    @Override
    public long realNanos() {
      return System.nanoTime();
    }

    @Override
    public void slowDown(Duration duration, double factor) {
      throw new UnsupportedOperationException();
    }
  }

  private static boolean hasWrite(Cluster cluster, int node) {
    return cluster.versionVector(node).values().stream()
        .anyMatch(actor -> actor.head().value() > 0);
  }

  private static void await(Cluster cluster, Callable<Boolean> condition) throws Exception {
    Duration deadline = cluster.now().plusMinutes(2);
    while (!condition.call()) {
      assertThat(cluster.now()).as("time spent waiting").isLessThan(deadline);
      cluster.runUntil(cluster.now().plusMillis(20));
    }
  }

  private static double value(Results results, Phase phase, String name) {
    return requireNonNull(results.get(new Results.Metric(phase, name)));
  }
}
