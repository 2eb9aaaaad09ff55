package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// How much is done in a second by so many callers, each of which goes on as soon as it has its
/// answer.
record Throughput(String name, String description, Kind kind, int callers, Duration turn)
    implements ComparisonBenchmark {
  /// What is done again and again.
  enum Kind {
    WRITE,
    TRANSACT,
    READ
  }

  private static final int ROWS_PER_TRANSACTION = 100;

  /// That are there to be read.
  private static final int ROWS_READ = 400;

  @Override
  public List<Measure> measures() {
    return List.of(Measure.most(description, "/s"));
  }

  @Override
  public double[] turn(Cluster cluster, int group) throws IOException, InterruptedException {
    if (kind == Kind.TRANSACT && !cluster.hasTransactions()) {
      return new double[] {Double.NaN};
    }
    int there = kind == Kind.READ ? ROWS_READ : 1;
    cluster.fill(group, there);
    try (var clients = new Callers(cluster, callers, group, 0)) {
      var next = new AtomicInteger(there);
      long begin = System.nanoTime();
      long length = turn.toNanos();
      clients.run(
          (session, _) -> {
            while (System.nanoTime() - begin < length) {
              switch (kind) {
                case WRITE -> session.write(group, next.getAndIncrement());
                case TRANSACT ->
                    session.transact(
                        group, next.getAndAdd(ROWS_PER_TRANSACTION), ROWS_PER_TRANSACTION);
                case READ -> session.read(group, next.getAndIncrement() % there);
              }
            }
          });
      double seconds = (System.nanoTime() - begin) / 1e9;
      int done = next.get() - there;
      return new double[] {(kind == Kind.TRANSACT ? done / ROWS_PER_TRANSACTION : done) / seconds};
    }
  }
}
