package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.ResourceUsage;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;

/// The lower bound of a receiver's cost: the same updates in a database without replication. It
/// measures the calling thread, which must be a platform thread.
final class PlainSqlite implements AutoCloseable {
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(20);

  private final Connection database;

  /// Creates and fills a database in `directory`.
  PlainSqlite(Path directory) throws IOException {
    database =
        Connection.open(
            Files.createTempFile(directory, "plain", ".db"), OpenMode.READ_WRITE_CREATE);
    database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; " + Machines.SCHEMA);
    try (Statement fill = database.prepare(Machines.FILL)) {
      fill.bindLong(1, 0).bindLong(2, Machines.ROWS).run();
    }
  }

  Cost measure(int perSecond, Duration duration) throws IOException, InterruptedException {
    try (Statement update = database.prepare(Machines.UPDATE)) {
      long writtenBefore = ResourceUsage.writtenBytesOfThisThread();
      long cpuBefore = cpuNanos();
      var random = new SplittableRandom();
      long start = System.nanoTime();
      for (long done = 0; done < perSecond * duration.toSeconds(); ) {
        Thread.sleep(Math.max(COMMIT_INTERVAL.toMillis(), 1_000 / perSecond));
        long due =
            Math.min(System.nanoTime() - start, duration.toNanos()) * perSecond / 1_000_000_000;
        database.exec("BEGIN");
        for (; done < due; done++) {
          update.bindLong(1, random.nextInt(Integer.MAX_VALUE)).run();
        }
        database.exec("COMMIT");
      }
      return new Cost(
          100.0 * (cpuNanos() - cpuBefore) / duration.toNanos(),
          (ResourceUsage.writtenBytesOfThisThread() - writtenBefore) / 1e3 / duration.toSeconds(),
          0,
          0);
    }
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  @Override
  public void close() {
    database.close();
  }
}
