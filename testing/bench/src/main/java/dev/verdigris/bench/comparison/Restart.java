package dev.verdigris.bench.comparison;

import dev.verdigris.cli.nodes.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// How long the spare node takes from the start of its process to its first answer.
record Restart() implements ComparisonBenchmark {
  private static final Duration PAUSE = Duration.ofMillis(5);
  private static final Duration ANSWER_MAX = Duration.ofMinutes(2);

  @Override
  public String name() {
    return "start";
  }

  @Override
  public boolean isOfWarmNodes() {
    return false;
  }

  @Override
  public List<Measure> measures() {
    return List.of(Measure.least("start of a process to its first answer", "s"));
  }

  @Override
  public double[] turn(Cluster cluster, int group) throws IOException, InterruptedException {
    cluster.fill(group, 1);
    ServerProcess spare = cluster.nodes().getLast();
    awaitRows(cluster, group, 1, PAUSE, ANSWER_MAX);
    spare.stop();
    long begin = System.nanoTime();
    spare.start();
    awaitRows(cluster, group, 1, PAUSE, ANSWER_MAX);
    return new double[] {(System.nanoTime() - begin) / 1e9};
  }

  /// Waits until the spare node holds so many rows of a group.
  static void awaitRows(Cluster cluster, int group, int rows, Duration pause, Duration limit)
      throws InterruptedException {
    ServerProcess spare = cluster.nodes().getLast();
    boolean there =
        Waiting.until(
            () -> {
              spare.requireRunning();
              return cluster.isHeldBySpare(group, rows);
            },
            pause,
            limit);
    if (!there) {
      throw spare.failed("does not hold " + rows + " rows after " + limit.toSeconds() + " s");
    }
  }
}
