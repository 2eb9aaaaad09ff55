package dev.verdigris.cli.demo;

import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.LiveRows;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A live query on one node that counts the rows each node has written.
final class LiveView implements AutoCloseable {
  private static final Statement QUERY =
      Statement.of("SELECT writer, count(*) FROM probe GROUP BY writer ORDER BY writer");

  private final NodeProcess node;
  private final Subscription subscription;
  private final LiveRows rows = new LiveRows();
  private long changes;

  LiveView(NodeProcess node) {
    this.node = node;
    this.subscription = node.client().subscribe(QUERY);
    Thread.ofVirtual().name("live-view").start(() -> subscription.forEach(this::apply));
  }

  private synchronized void apply(LiveEvent event) {
    rows.take(event);
    changes += event instanceof LiveEvent.Change ? 1 : 0;
  }

  /// Returns the number of change events received.
  synchronized long changes() {
    return changes;
  }

  /// Returns the current result, such as `node 1: 40, node 2: 39`.
  @Override
  public synchronized String toString() {
    return text(rows.rows().stream());
  }

  /// Returns whether the live result equals the result of running the query again.
  boolean isCorrect() {
    var fresh = new ArrayList<List<@Nullable Object>>();
    node.client().query(QUERY, null, fresh::add);
    return toString().equals(text(fresh.stream()));
  }

  private static String text(Stream<List<@Nullable Object>> rows) {
    return rows.map(row -> row.getFirst() + ": " + row.getLast())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  @Override
  public void close() {
    subscription.close();
  }
}
