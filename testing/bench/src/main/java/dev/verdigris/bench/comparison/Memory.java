package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// What a node has of the machine's memory after its start, at the end of much work, and a while
/// after it; and how much of that work nodes do that have just started.
///
/// @param rest after the work
record Memory(Throughput work, Duration rest) implements ComparisonBenchmark {
  @Override
  public String name() {
    return "memory";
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
        Measure.least("resident memory of a node, just started", "MiB"),
        Measure.most(work.description() + ", nodes just started", "/s"),
        Measure.least("resident memory of a node, under load", "MiB"),
        Measure.least("resident memory of a node, " + rest.toSeconds() + " s later", "MiB"));
  }

  @Override
  public int turnMeasures() {
    return 3;
  }

  @Override
  public double[] turn(Cluster cluster, int group) throws IOException, InterruptedException {
    double idle = mebibytes(cluster);
    double perSecond = work.turn(cluster, group)[0];
    return new double[] {idle, perSecond, mebibytes(cluster)};
  }

  @Override
  public double[] afterwards(Cluster cluster, long endNanos) throws InterruptedException {
    long left = endNanos + rest.toNanos() - System.nanoTime();
    TimeUnit.NANOSECONDS.sleep(Math.max(0, left));
    return new double[] {mebibytes(cluster)};
  }

  private static double mebibytes(Cluster cluster) {
    return Usage.memoryBytes(cluster.nodes()) / 1024.0 / 1024 / cluster.nodes().size();
  }
}
