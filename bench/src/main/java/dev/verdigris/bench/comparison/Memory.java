package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.ResourceUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Measures a node's resident memory after startup, under load and after an idle period, as well as
/// the throughput of cold nodes.
///
/// @param idlePeriod the idle period after the load
record Memory(Throughput benchmark, Duration idlePeriod) implements ComparisonBenchmark {
  @Override
  public String name() {
    return "memory";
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
        Metric.lowerIsBetter("resident memory of a node, just started", "MiB"),
        Metric.higherIsBetter(benchmark.description() + ", nodes just started", "/s"),
        Metric.lowerIsBetter("resident memory of a node, under load", "MiB"),
        Metric.lowerIsBetter(
            "resident memory of a node, " + idlePeriod.toSeconds() + " s later", "MiB"));
  }

  @Override
  public int runMetricCount() {
    return 3;
  }

  @Override
  public double[] run(Deployment cluster, int group) throws IOException, InterruptedException {
    double idle = mebibytes(cluster);
    double perSecond = benchmark.run(cluster, group)[0];
    return new double[] {idle, perSecond, mebibytes(cluster)};
  }

  @Override
  public double[] measureAfterRound(Deployment cluster, long endNanos) throws InterruptedException {
    long left = endNanos + idlePeriod.toNanos() - System.nanoTime();
    TimeUnit.NANOSECONDS.sleep(Math.max(0, left));
    return new double[] {mebibytes(cluster)};
  }

  private static double mebibytes(Deployment cluster) {
    return ResourceUsage.memoryBytes(cluster.nodes()) / 1024.0 / 1024 / cluster.nodes().size();
  }
}
