package dev.verdigris.bench.cluster;

import dev.verdigris.bench.scenario.Latencies;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Looks at the databases of all nodes, one after the other, again and again, and notes when each
/// probe row was first seen in each. What it reads is what any reader of the node would.
///
/// Owned by the thread that made it; its own thread alone touches the databases.
final class Watcher implements AutoCloseable {
  /// Between two rounds of looks: what it says too late by, against the processor it takes from
  /// the nodes.
  private static final Duration PAUSE = Duration.ofNanos(100_000);

  private final List<Path> databases;
  private final int writers;

  /// By node, writer and number; 0 is not seen. Written by the watching thread, read after it.
  private final long[][][] seenNanos;

  private final Thread thread;
  private final CountDownLatch looks = new CountDownLatch(1);
  private final LongStream.Builder roundNanos = LongStream.builder();
  private volatile boolean over;
  private volatile int leastSeen;
  private volatile @Nullable Throwable failure;

  /// Returns when it looks: what is committed from then on is seen when it comes.
  ///
  /// @param rowsMax of each writer; further rows are not looked for
  Watcher(List<Path> databases, int writers, int rowsMax) throws InterruptedException {
    this.databases = List.copyOf(databases);
    this.writers = writers;
    seenNanos = new long[databases.size()][writers][rowsMax];
    thread = Thread.ofPlatform().name("watcher").unstarted(this::watch);
    thread.start();
    looks.await();
  }

  private void watch() {
    var views = new ArrayList<View>();
    try {
      for (int node = 0; node < databases.size(); node++) {
        views.add(new View(databases.get(node), seenNanos[node]));
      }
      look(views);
      looks.countDown();
      long before = System.nanoTime();
      while (!over) {
        LockSupport.parkNanos(PAUSE.toNanos());
        look(views);
        long now = System.nanoTime();
        roundNanos.add(now - before);
        before = now;
      }
    } catch (IOException | RuntimeException | Error broken) {
      failure = broken;
    } finally {
      looks.countDown();
      views.forEach(View::close);
    }
  }

  private void look(List<View> views) {
    int least = Integer.MAX_VALUE;
    for (View view : views) {
      least = Math.min(least, view.look());
    }
    leastSeen = least;
  }

  /// How many rows of each writer every node has, without a gap from the first on.
  int leastSeen() {
    Throwable broken = failure;
    if (broken != null) {
      throw new IllegalStateException("the watcher failed", broken);
    }
    return leastSeen;
  }

  /// When a row was first seen at a node. Only after [#close].
  long seenNanos(int node, int writer, int number) {
    return seenNanos[node][writer][number];
  }

  /// How long rows numbered from `first` to before `end` took to be seen at each node but their
  /// writer, which is node `writer`, from the moments that `since` gives. Only after [#close].
  Latencies latencies(int first, int end, Since since) {
    var nanos = new long[(databases.size() - 1) * writers * (end - first)];
    int count = 0;
    for (int writer = 0; writer < writers; writer++) {
      for (int node = 0; node < databases.size(); node++) {
        for (int number = first; number < end && node != writer; number++) {
          long seen = seenNanos[node][writer][number];
          nanos[count++] = Math.max(0, seen - since.nanos(writer, number));
        }
      }
    }
    return new Latencies(Arrays.copyOf(nanos, count));
  }

  interface Since {
    long nanos(int writer, int number);
  }

  /// How long apart the looks were: the figures' resolution. Only after [#close].
  Latencies resolution() {
    return new Latencies(roundNanos.build().toArray());
  }

  @Override
  public void close() {
    over = true;
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// One node's database.
  private final class View implements AutoCloseable {
    private final CommitCounter commits;
    private final Connection connection;
    private final Statement rows;
    private final long[][] seen;
    private final int[] firstUnseen = new int[writers];
    private int lastCommit;
    private boolean isNew = true;
    private int leastSeen;

    View(Path database, long[][] seen) throws IOException {
      this.seen = seen;
      commits = CommitCounter.of(database);
      connection = Connection.open(database, OpenMode.READ_ONLY);
      connection.busyTimeout(Duration.ofSeconds(5));
      // All writers' in one statement, as each begins and ends a transaction.
      rows =
          connection.prepare(
              String.join(
                  " UNION ALL ",
                  Collections.nCopies(writers, "SELECT id FROM probe WHERE id >= ? AND id < ?")));
    }

    /// How many rows of each writer are here without a gap.
    int look() {
      int commit = commits.read();
      if (isNew || commit != lastCommit) {
        isNew = false;
        lastCommit = commit;
        readRows();
      }
      return leastSeen;
    }

    private void readRows() {
      for (int writer = 0; writer < writers; writer++) {
        rows.bindLong(2 * writer + 1, ProbeRows.firstId(writer) + firstUnseen[writer]);
        rows.bindLong(2 * writer + 2, ProbeRows.endId(writer));
      }
      while (rows.step()) {
        long id = rows.columnLong(0);
        long[] ofWriter = seen[ProbeRows.writer(id)];
        int number = ProbeRows.number(id);
        if (number < ofWriter.length && ofWriter[number] == 0) {
          ofWriter[number] = System.nanoTime();
        }
      }
      rows.reset();
      int least = Integer.MAX_VALUE;
      for (int writer = 0; writer < writers; writer++) {
        int next = firstUnseen[writer];
        while (next < seen[writer].length && seen[writer][next] != 0) {
          next++;
        }
        firstUnseen[writer] = next;
        least = Math.min(least, next);
      }
      leastSeen = least;
    }

    @Override
    public void close() {
      rows.close();
      connection.close();
    }
  }
}
