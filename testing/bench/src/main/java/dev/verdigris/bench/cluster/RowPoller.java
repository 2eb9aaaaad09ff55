package dev.verdigris.bench.cluster;

import dev.verdigris.bench.harness.Latencies;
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

/// Polls the databases of all nodes in a loop and records when each probe row first appears in
/// each. It sees what any reader on the node would see.
///
/// Only the creating thread may call its methods, and only the polling thread accesses the
/// databases.
final class RowPoller implements AutoCloseable {
  /// The pause between polling rounds, which trades measurement error against CPU time taken from
  /// the nodes.
  private static final Duration PAUSE = Duration.ofNanos(100_000);

  private final List<Path> databases;
  private final int writers;

  /// Indexed by node, writer and row number; 0 means not seen. Written by the polling thread and
  /// read after it ends.
  private final long[][][] seenNanos;

  private final Thread thread;
  private final CountDownLatch pollingStarted = new CountDownLatch(1);
  private final LongStream.Builder roundNanos = LongStream.builder();
  private volatile boolean stopped;
  private volatile int minRowsSeen;
  private volatile @Nullable Throwable failure;

  /// Returns once polling has started, so that every later commit is seen promptly.
  ///
  /// @param rowsMax the number of rows to track per writer; further rows are ignored
  RowPoller(List<Path> databases, int writers, int rowsMax) throws InterruptedException {
    this.databases = List.copyOf(databases);
    this.writers = writers;
    seenNanos = new long[databases.size()][writers][rowsMax];
    thread = Thread.ofPlatform().name("row-poller").unstarted(this::watch);
    thread.start();
    pollingStarted.await();
  }

  private void watch() {
    var views = new ArrayList<NodeReader>();
    try {
      for (int node = 0; node < databases.size(); node++) {
        views.add(new NodeReader(databases.get(node), seenNanos[node]));
      }
      poll(views);
      pollingStarted.countDown();
      long before = System.nanoTime();
      while (!stopped) {
        LockSupport.parkNanos(PAUSE.toNanos());
        poll(views);
        long now = System.nanoTime();
        roundNanos.add(now - before);
        before = now;
      }
    } catch (IOException | RuntimeException | Error cause) {
      failure = cause;
    } finally {
      pollingStarted.countDown();
      views.forEach(NodeReader::close);
    }
  }

  private void poll(List<NodeReader> views) {
    int least = Integer.MAX_VALUE;
    for (NodeReader view : views) {
      least = Math.min(least, view.poll());
    }
    minRowsSeen = least;
  }

  /// Returns how many consecutive rows of each writer, counted from the first, are present on every
  /// node.
  int minRowsSeen() {
    Throwable cause = failure;
    if (cause != null) {
      throw new IllegalStateException("the row poller failed", cause);
    }
    return minRowsSeen;
  }

  /// Returns when a row was first seen on a node. Valid only after [#close].
  long seenNanos(int node, int writer, int number) {
    return seenNanos[node][writer][number];
  }

  /// Returns the latencies from the start times given by `since` until the rows from `first`
  /// (inclusive) to `end` (exclusive) were seen on each node other than their writer. A writer's ID
  /// is its node index. Valid only after [#close].
  Latencies latencies(int first, int end, StartTimes since) {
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

  interface StartTimes {
    long nanos(int writer, int number);
  }

  /// Returns the intervals between polls, which are the resolution of the measurement. Valid only
  /// after [#close].
  Latencies resolution() {
    return new Latencies(roundNanos.build().toArray());
  }

  @Override
  public void close() {
    stopped = true;
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Reads one node's database.
  private final class NodeReader implements AutoCloseable {
    private final CommitCounter commits;
    private final Connection connection;
    private final Statement rows;
    private final long[][] seen;
    private final int[] firstUnseen = new int[writers];
    private int lastCommit;
    private boolean isNew = true;
    private int minRowsSeen;

    NodeReader(Path database, long[][] seen) throws IOException {
      this.seen = seen;
      commits = CommitCounter.of(database);
      connection = Connection.open(database, OpenMode.READ_ONLY);
      connection.busyTimeout(Duration.ofSeconds(5));
      // One statement covers all writers because each statement costs a transaction.
      rows =
          connection.prepare(
              String.join(
                  " UNION ALL ",
                  Collections.nCopies(writers, "SELECT id FROM probe WHERE id >= ? AND id < ?")));
    }

    /// Polls the database and returns how many consecutive rows of each writer it contains.
    int poll() {
      int commit = commits.read();
      if (isNew || commit != lastCommit) {
        isNew = false;
        lastCommit = commit;
        readRows();
      }
      return minRowsSeen;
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
      minRowsSeen = least;
    }

    @Override
    public void close() {
      rows.close();
      connection.close();
    }
  }
}
