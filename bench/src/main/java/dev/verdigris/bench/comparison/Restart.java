package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.ServerProcess;
import dev.verdigris.cli.nodes.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Measures the time from starting the spare node's process to its first response.
record Restart() implements ComparisonBenchmark {
  private static final Duration PAUSE = Duration.ofMillis(5);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

  @Override
  public String name() {
    return "start";
  }

  @Override
  public boolean needsWarmNodes() {
    return false;
  }

  @Override
  public List<Metric> metrics() {
    return List.of(Metric.lowerIsBetter("process start to first response", "s"));
  }

  @Override
  public double[] run(Deployment cluster, int group) throws IOException, InterruptedException {
    cluster.fill(group, 1);
    ServerProcess spare = cluster.nodes().getLast();
    awaitRows(cluster, group, 1, PAUSE, RESPONSE_TIMEOUT);
    spare.stop();
    long begin = System.nanoTime();
    spare.start();
    awaitRows(cluster, group, 1, PAUSE, RESPONSE_TIMEOUT);
    return new double[] {(System.nanoTime() - begin) / 1e9};
  }

  /// Waits until the spare node has `rows` rows of a group.
  static void awaitRows(Deployment cluster, int group, int rows, Duration pause, Duration limit)
      throws InterruptedException {
    ServerProcess spare = cluster.nodes().getLast();
    boolean caughtUp =
        Polling.until(
            () -> {
              spare.requireRunning();
              return cluster.spareHasRows(group, rows);
            },
            pause,
            limit);
    if (!caughtUp) {
      throw spare.failed("does not have " + rows + " rows after " + limit.toSeconds() + " s");
    }
  }
}
