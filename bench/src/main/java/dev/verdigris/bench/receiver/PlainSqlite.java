package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.ResourceUsage;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;

/// The lower bound of a receiver's cost: the same updates in a database without replication.
final class PlainSqlite {
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(20);

  private PlainSqlite() {}

  static Cost measure(Path file, int perSecond, Duration duration)
      throws IOException, InterruptedException {
    try (Connection database = Connection.open(file, OpenMode.READ_WRITE_CREATE)) {
      database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; " + Machines.SCHEMA);
      try (Statement fill = database.prepare(Machines.FILL);
          Statement update = database.prepare(Machines.UPDATE)) {
        fill.bindLong(1, 0).bindLong(2, Machines.ROWS).run();
        long writtenBefore = ResourceUsage.writtenBytes(ProcessHandle.current());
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
            (ResourceUsage.writtenBytes(ProcessHandle.current()) - writtenBefore)
                / 1e3
                / duration.toSeconds(),
            0,
            0);
      }
    }
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
