package dev.verdigris.bench.cluster;

import dev.verdigris.cli.nodes.Waiting;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// How long rows that are written at one node take to be visible at another, again and again in the
/// same cluster.
public final class Arrivals {
  /// The table that both nodes must have.
  public static final String TABLE = ProbeRows.TABLE;

  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Api api;
  private final URI writer;
  private final List<Path> databases;
  private final double perSecond;
  private final int rows;
  private int measured;

  /// @param writer the node that is written to
  /// @param itsDatabase that of this node
  /// @param otherDatabase that of the node where rows arrive
  /// @param rows of each measurement
  public Arrivals(
      Api api, URI writer, Path itsDatabase, Path otherDatabase, double perSecond, int rows) {
    this.api = api;
    this.writer = writer;
    this.databases = List.of(itsDatabase, otherDatabase);
    this.perSecond = perSecond;
    this.rows = rows;
  }

  /// Writes one row after the other, and waits until all have arrived.
  ///
  /// @return nanoseconds from the commit of each to its arrival
  /// @throws IllegalStateException if one does not arrive
  public long[] measure() throws InterruptedException {
    int round = measured++; // rows of a writer of its own, as the watcher tells them apart
    var load = new Load(api, List.of(writer), round, perSecond, rows);
    var watcher = new Watcher(databases, measured, rows);
    try (watcher) {
      load.run();
      if (!Waiting.until(() -> watcher.leastSeen() == rows, PAUSE, TIMEOUT)) {
        throw new IllegalStateException("rows are missing after " + TIMEOUT.toSeconds() + " s");
      }
    }
    var nanos = new long[rows];
    for (int number = 0; number < rows; number++) {
      long committed = Math.min(watcher.seenNanos(0, round, number), load.answeredNanos(0, number));
      nanos[number] = Math.max(0, watcher.seenNanos(1, round, number) - committed);
    }
    return nanos;
  }
}
