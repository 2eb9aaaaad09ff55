package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// How long a node that begins with nothing takes until it holds as much as the others.
record Join(int rows) implements ComparisonBenchmark {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration HOLDS_MAX = Duration.ofMinutes(3);

  @Override
  public String name() {
    return "join";
  }

  @Override
  public boolean isOnce() {
    return true;
  }

  @Override
  public boolean isOfWarmNodes() {
    return false;
  }

  @Override
  public List<Measure> measures() {
    return List.of(
        Measure.least(String.format("start of an empty node until it holds %,d rows", rows), "s"));
  }

  @Override
  public double[] turn(Cluster cluster, int group) throws IOException, InterruptedException {
    cluster.fill(group, rows);
    Restart.awaitRows(cluster, group, rows, PAUSE, HOLDS_MAX);
    cluster.nodes().getLast().stop();
    long begin = System.nanoTime();
    cluster.replaceSpare();
    try {
      Restart.awaitRows(cluster, group, rows, PAUSE, HOLDS_MAX);
    } catch (IllegalStateException failure) {
      cluster.nodes().getLast().stop(); // it may be busy failing, at the others' cost
      throw failure;
    }
    return new double[] {(System.nanoTime() - begin) / 1e9};
  }
}
