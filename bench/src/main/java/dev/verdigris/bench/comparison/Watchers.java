package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.Latencies;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Measures the latency from a write until the last of many watchers on another node receives the
/// event.
///
/// @param rows the number of rows; each is written after all watchers have received the previous
///     one
record Watchers(int count, int rows) implements ComparisonBenchmark {
  private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "watchers";
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.lowerIsBetter("write to event at the last of " + count + " watchers, p50", "ms"));
  }

  @Override
  public double[] run(Deployment cluster, int group) throws IOException, InterruptedException {
    var events = new Semaphore(0);
    var watches = new ArrayList<Deployment.Watch>();
    try (Session session = cluster.connect()) {
      for (int i = 0; i < count; i++) {
        watches.add(cluster.watchAmongMany(group, _ -> events.release()));
      }
      var nanos = new long[rows];
      for (int row = -1; row < rows; row++) { // the first write is an unmeasured warm-up
        long begin = System.nanoTime();
        session.write(group, row + 1);
        if (!events.tryAcquire(count, EVENT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
          throw new IllegalStateException(
              "only "
                  + events.availablePermits()
                  + " of "
                  + count
                  + " watchers received the event within "
                  + EVENT_TIMEOUT.toSeconds()
                  + " s");
        }
        if (row >= 0) {
          nanos[row] = System.nanoTime() - begin;
        }
      }
      return new double[] {new Latencies(nanos).millis(0.5)};
    } finally {
      watches.forEach(Deployment.Watch::close);
    }
  }
}
