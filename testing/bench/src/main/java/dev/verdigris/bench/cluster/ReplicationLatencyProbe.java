package dev.verdigris.bench.cluster;

import dev.verdigris.cli.nodes.Polling;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Measures how long rows written on one node take to become visible on another. It can be run
/// repeatedly on the same cluster.
public final class ReplicationLatencyProbe {
  /// The table that both nodes must define.
  public static final String TABLE = ProbeRows.TABLE;

  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final TransactionClient api;
  private final URI writer;
  private final List<Path> databases;
  private final double perSecond;
  private final int rows;
  private int measured;

  /// Creates the probe.
  ///
  /// @param writer the API address of the node to write to
  /// @param writerDatabase the database file of that node
  /// @param receiverDatabase the database file of the receiving node
  /// @param rows the number of rows per measurement
  public ReplicationLatencyProbe(
      TransactionClient api,
      URI writer,
      Path writerDatabase,
      Path receiverDatabase,
      double perSecond,
      int rows) {
    this.api = api;
    this.writer = writer;
    this.databases = List.of(writerDatabase, receiverDatabase);
    this.perSecond = perSecond;
    this.rows = rows;
  }

  /// Writes rows one at a time and waits until all have been replicated.
  ///
  /// @return for each row, the nanoseconds from its commit to its arrival
  /// @throws IllegalStateException if a row does not arrive
  public long[] measure() throws InterruptedException {
    int round = measured++; // a new writer ID lets the poller distinguish the rounds
    var load = new Load(api, List.of(writer), round, perSecond, rows);
    var poller = new RowPoller(databases, measured, rows);
    try (poller) {
      load.run();
      if (!Polling.until(() -> poller.minRowsSeen() == rows, PAUSE, TIMEOUT)) {
        throw new IllegalStateException("rows are missing after " + TIMEOUT.toSeconds() + " s");
      }
    }
    var nanos = new long[rows];
    for (int number = 0; number < rows; number++) {
      long committed = Math.min(poller.seenNanos(0, round, number), load.responseNanos(0, number));
      nanos[number] = Math.max(0, poller.seenNanos(1, round, number) - committed);
    }
    return nanos;
  }
}
