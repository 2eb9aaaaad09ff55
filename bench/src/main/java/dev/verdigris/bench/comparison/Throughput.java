package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Measures closed-loop throughput: each client sends its next request as soon as it receives a
/// response.
record Throughput(String name, String description, Kind kind, int callers, Duration duration)
    implements ComparisonBenchmark {
  /// The operation that the clients repeat.
  enum Kind {
    WRITE,
    TRANSACT,
    READ
  }

  private static final int ROWS_PER_TRANSACTION = 100;

  /// The number of rows preloaded for the read benchmark.
  private static final int ROWS_READ = 400;

  @Override
  public List<Metric> metrics() {
    return List.of(Metric.higherIsBetter(description, "/s"));
  }

  @Override
  public double[] run(Deployment cluster, int group) throws IOException, InterruptedException {
    if (kind == Kind.TRANSACT && !cluster.hasTransactions()) {
      return new double[] {Double.NaN};
    }
    int existing = kind == Kind.READ ? ROWS_READ : 1;
    cluster.fill(group, existing);
    try (var clients = new ConcurrentClients(cluster, callers, group, 0)) {
      var next = new AtomicInteger(existing);
      long begin = System.nanoTime();
      long length = duration.toNanos();
      clients.run((session, _) -> {
        while (System.nanoTime() - begin < length) {
          switch (kind) {
            case WRITE -> session.write(group, next.getAndIncrement());
            case TRANSACT ->
                session.transact(group, next.getAndAdd(ROWS_PER_TRANSACTION), ROWS_PER_TRANSACTION);
            case READ -> session.read(group, next.getAndIncrement() % existing);
          }
        }
      });
      double seconds = (System.nanoTime() - begin) / 1e9;
      int done = next.get() - existing;
      return new double[] {(kind == Kind.TRANSACT ? done / ROWS_PER_TRANSACTION : done) / seconds};
    }
  }
}
