package dev.verdigris.bench.chaos;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.LiveRows;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a live query on one node, as a subscriber sees it through restarts of that node.
/// Thread-safe.
final class LiveResult implements AutoCloseable {
  private final Subscription subscription;
  private final LiveRows rows = new LiveRows();
  private @Nullable ClientException failure;

  /// @throws ClientException if the node rejects the query
  LiveResult(ChaosNode node) {
    subscription = node.client().subscribe(Statement.of(ChaosSchema.LIVE_QUERY));
    Thread.ofPlatform().daemon().name(node.name() + "-subscriber").start(this::receive);
  }

  private void receive() {
    try {
      for (LiveEvent event : subscription) {
        synchronized (this) {
          rows.take(event);
        }
      }
    } catch (ClientException ended) {
      synchronized (this) {
        failure = ended;
      }
    }
  }

  /// Returns whether the subscription has ended with an error, as it does when the node restarts
  /// without the queried tables.
  synchronized boolean hasFailed() {
    return failure != null;
  }

  /// Returns the rows as sorted strings.
  synchronized List<String> rows() {
    return rows.rows().stream().map(String::valueOf).sorted().toList();
  }

  @Override
  public void close() {
    subscription.close();
  }
}
