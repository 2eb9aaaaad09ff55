package dev.verdigris.cli.demo;

import dev.verdigris.cli.input.Column;
import dev.verdigris.cli.input.Table;
import dev.verdigris.cli.nodes.NodeFailedException;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.client.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Measures the time from commit to visibility. It writes a row on each node in turn and polls all
/// other nodes until the row appears.
///
/// The interval starts when the writer receives its response, and ends when a reader, which started
/// polling before the write, receives the row. A sample therefore overestimates by up to one
/// polling interval and never underestimates. A row that is seen before the writer's response
/// counts as zero.
final class LatencyProbe {
  static final Table TABLE =
      new Table(
          "probe",
          "",
          List.of(new Column("id", "INTEGER", true), new Column("writer", "TEXT", false)),
          List.of());

  /// A row that is not visible after this time is considered lost.
  private static final Duration SEEN_TIMEOUT = Duration.ofMinutes(1);

  /// The delay between polls, which keeps polling from overloading the node.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  /// The result of polling one node. `seenNanos` is a [System#nanoTime] value.
  private record PollResult(long seenNanos, long polls, Duration pollingTime) {}

  private final List<NodeProcess> nodes;
  private long lastId;

  LatencyProbe(List<NodeProcess> nodes) {
    this.nodes = List.copyOf(nodes);
  }

  /// Takes samples until `isDone` returns true.
  Latencies measure(BooleanSupplier isDone) throws InterruptedException {
    var recorder = new Latencies.Recorder();
    while (!isDone.getAsBoolean()) {
      probe(recorder);
    }
    return recorder.build();
  }

  Latencies measure(int rows) throws InterruptedException {
    long end = lastId + rows;
    return measure(() -> lastId >= end);
  }

  private void probe(Latencies.Recorder recorder) throws InterruptedException {
    long id = ++lastId;
    NodeProcess writer = nodes.get((int) (id % nodes.size()));
    var committed = new long[1];
    var tasks = new ArrayList<Callable<@Nullable PollResult>>();
    for (NodeProcess node : nodes) {
      if (node != writer) {
        tasks.add(() -> pollUntilVisible(node, id));
      }
    }
    tasks.add(() -> {
      writer.client().transact(List.of(Statement.of(TABLE.insertSql(), id, writer.name())), null);
      committed[0] = System.nanoTime();
      return null;
    });
    for (PollResult result : Tasks.runAll(tasks)) {
      if (result != null) {
        recorder.add(Duration.ofNanos(result.seenNanos() - committed[0]));
        recorder.addPolls(result.polls(), result.pollingTime());
      }
    }
  }

  private static PollResult pollUntilVisible(NodeProcess node, long id) {
    var query = Statement.of("SELECT 1 FROM probe WHERE id = ?", id);
    var rows = new ArrayList<List<@Nullable Object>>();
    long start = System.nanoTime();
    for (long polls = 1; ; polls++) {
      node.client().query(query, null, rows::add);
      long now = System.nanoTime();
      if (!rows.isEmpty()) {
        return new PollResult(now, polls, Duration.ofNanos(now - start));
      }
      if (now - start > SEEN_TIMEOUT.toNanos()) {
        throw new NodeFailedException(
            node.name()
                + " has not received a row that was committed "
                + SEEN_TIMEOUT.toSeconds()
                + " s ago");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }
}
