package dev.verdigris.bench.comparison;

import dev.verdigris.bench.scenario.Latencies;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// How long a row takes until the last of many is told who follow the same rows at another node.
///
/// @param rows written one after the other, each once all were told of the one before
record Watchers(int count, int rows) implements ComparisonBenchmark {
  private static final Duration TOLD_MAX = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "watchers";
  }

  @Override
  public List<Measure> measures() {
    return List.of(
        Measure.least("write to event at the last of " + count + " watchers, p50", "ms"));
  }

  @Override
  public double[] turn(Cluster cluster, int group) throws IOException, InterruptedException {
    var told = new Semaphore(0);
    var watches = new ArrayList<Cluster.Watch>();
    try (Session session = cluster.connect()) {
      for (int i = 0; i < count; i++) {
        watches.add(cluster.watch(group, _ -> told.release()));
      }
      var nanos = new long[rows];
      for (int row = -1; row < rows; row++) { // the first opens all ways
        long begin = System.nanoTime();
        session.write(group, row + 1);
        if (!told.tryAcquire(count, TOLD_MAX.toSeconds(), TimeUnit.SECONDS)) {
          throw new IllegalStateException(
              "only "
                  + told.availablePermits()
                  + " of "
                  + count
                  + " watchers were told within "
                  + TOLD_MAX.toSeconds()
                  + " s");
        }
        if (row >= 0) {
          nanos[row] = System.nanoTime() - begin;
        }
      }
      return new double[] {new Latencies(nanos).millis(0.5)};
    } finally {
      watches.forEach(Cluster.Watch::close);
    }
  }
}
