package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.ResourceUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Measures, at a fixed write rate, the latency from a write to the event on another node, and the
/// CPU time of all nodes.
record EventLatency(int perSecond, Duration duration) implements ComparisonBenchmark {
  private static final int CALLERS = 16;
  private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "events-" + perSecond;
  }

  @Override
  public List<Metric> metrics() {
    String at = ", " + perSecond + " writes/s";
    return List.of(
        Metric.lowerIsBetter("write to event at another node, p50" + at, "ms"),
        Metric.lowerIsBetter("write to event at another node, p99" + at, "ms"),
        Metric.lowerIsBetter("CPU time of all nodes per write" + at, "us"));
  }

  /// The times of all writes and of their events, from `System.nanoTime`.
  ///
  /// @param cpuSeconds the CPU time that the nodes used meanwhile
  record Samples(List<Sample> writes, double cpuSeconds) {}

  record Sample(long startNanos, long eventNanos) {
    long latencyNanos() {
      return eventNanos - startNanos;
    }
  }

  @Override
  public double[] run(Deployment cluster, int group) throws IOException, InterruptedException {
    Samples samples = measure(cluster, group);
    var latencies =
        new Latencies(samples.writes().stream().mapToLong(Sample::latencyNanos).toArray());
    return new double[] {
      latencies.millis(0.5),
      latencies.millis(0.99),
      samples.cpuSeconds() * 1e6 / samples.writes().size()
    };
  }

  Samples measure(Deployment cluster, int group) throws IOException, InterruptedException {
    int rows = Math.max(1, Math.toIntExact(duration.toMillis() * perSecond / 1_000));
    var eventNanos = new AtomicLongArray(rows + 1); // the extra row is written before timing starts
    var left = new CountDownLatch(rows + 1);
    var started = new long[rows];
    try (var _ =
        cluster.watch(
            group,
            number -> {
              if (eventNanos.compareAndSet(number, 0, System.nanoTime())) {
                left.countDown();
              }
            })) {
      try (Session first = cluster.connect()) {
        first.write(group, rows);
      }
      try (var clients = new ConcurrentClients(cluster, CALLERS, group, rows)) {
        double before = ResourceUsage.cpuSeconds(cluster.nodes());
        long begin = System.nanoTime();
        clients.run((session, caller) -> {
          for (int row = caller; row < rows; row += CALLERS) {
            started[row] = await(begin + TimeUnit.SECONDS.toNanos(row) / perSecond);
            session.write(group, row);
          }
        });
        if (!left.await(EVENT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
          throw new IllegalStateException(
              left.getCount()
                  + " of "
                  + rows
                  + " rows produced no event within "
                  + EVENT_TIMEOUT.toSeconds()
                  + " s");
        }
        double cpu = ResourceUsage.cpuSeconds(cluster.nodes()) - before;
        return new Samples(
            IntStream.range(0, rows)
                .mapToObj(row -> new Sample(started[row], eventNanos.get(row)))
                .toList(),
            cpu);
      }
    }
  }

  /// Waits until `due` and returns the start time to measure from. That is `due` if the previous
  /// response delayed the client, or the actual wake-up time if the operating system woke it late.
  private static long await(long due) {
    if (System.nanoTime() - due >= 0) {
      return due;
    }
    while (due - System.nanoTime() > 0) {
      LockSupport.parkNanos(due - System.nanoTime());
    }
    return System.nanoTime();
  }
}
