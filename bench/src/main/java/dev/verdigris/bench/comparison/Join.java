package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Measures how long an empty node takes to catch up with the others.
record Join(int rows) implements ComparisonBenchmark {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(3);

  @Override
  public String name() {
    return "join";
  }

  @Override
  public boolean isSingleRound() {
    return true;
  }

  @Override
  public boolean needsWarmNodes() {
    return false;
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.lowerIsBetter(
            String.format("time for an empty node to replicate %,d rows", rows), "s"));
  }

  @Override
  public double[] run(Deployment cluster, int group) throws IOException, InterruptedException {
    cluster.fill(group, rows);
    Restart.awaitRows(cluster, group, rows, PAUSE, CATCH_UP_TIMEOUT);
    cluster.nodes().getLast().stop();
    long begin = System.nanoTime();
    cluster.replaceSpare();
    try {
      Restart.awaitRows(cluster, group, rows, PAUSE, CATCH_UP_TIMEOUT);
    } catch (IllegalStateException failure) {
      cluster.nodes().getLast().stop(); // a failing node could use CPU time that the others need
      throw failure;
    }
    return new double[] {(System.nanoTime() - begin) / 1e9};
  }
}
