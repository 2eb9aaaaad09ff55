package dev.verdigris.bench.comparison;

import dev.verdigris.bench.scenario.Latencies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;

/// How long rows that are written at a steady rate take until who follows them at another node is
/// told; and what that costs all nodes.
record Events(int perSecond, Duration turn) implements ComparisonBenchmark {
  private static final int CALLERS = 16;
  private static final Duration TOLD_MAX = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "events-" + perSecond;
  }

  @Override
  public List<Measure> measures() {
    String at = ", " + perSecond + " writes a second";
    return List.of(
        Measure.least("write to event at another node, p50" + at, "ms"),
        Measure.least("write to event at another node, p99" + at, "ms"),
        Measure.least("processor time of all nodes per write" + at, "us"));
  }

  @Override
  public double[] turn(Cluster cluster, int group) throws IOException, InterruptedException {
    int rows = Math.max(1, Math.toIntExact(turn.toMillis() * perSecond / 1_000));
    var told = new AtomicLongArray(rows + 1); // the last is there before
    var left = new CountDownLatch(rows + 1);
    var started = new long[rows];
    try (var _ =
        cluster.watch(
            group,
            number -> {
              if (told.compareAndSet(number, 0, System.nanoTime())) {
                left.countDown();
              }
            })) {
      try (Session first = cluster.connect()) {
        first.write(group, rows);
      }
      try (var clients = new Callers(cluster, CALLERS, group, rows)) {
        double before = Usage.cpuSeconds(cluster.nodes());
        long begin = System.nanoTime();
        clients.run(
            (session, caller) -> {
              for (int row = caller; row < rows; row += CALLERS) {
                started[row] = await(begin + TimeUnit.SECONDS.toNanos(row) / perSecond);
                session.write(group, row);
              }
            });
        if (!left.await(TOLD_MAX.toSeconds(), TimeUnit.SECONDS)) {
          throw new IllegalStateException(
              left.getCount()
                  + " of "
                  + rows
                  + " rows were not told within "
                  + TOLD_MAX.toSeconds()
                  + " s");
        }
        double cpu = Usage.cpuSeconds(cluster.nodes()) - before;
        var nanos = new long[rows];
        for (int row = 0; row < rows; row++) {
          nanos[row] = told.get(row) - started[row];
        }
        var latencies = new Latencies(nanos);
        return new double[] {latencies.millis(0.5), latencies.millis(0.99), cpu * 1e6 / rows};
      }
    }
  }

  /// A caller that is late because its last answer was starts when it should have; one that this
  /// machine woke late, when it woke.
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
