package dev.verdigris.templates;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import java.time.Duration;

/// Queries a node over its HTTP API, for the `template` command.
///
/// A query waits until the node is ready, because a node that is still catching up would return too
/// few rows.
///
/// @param onWait called when a query starts to wait
public record HttpQuerySource(VerdigrisClient client, Runnable onWait) implements QuerySource {
  private static final Duration READY_POLL_INTERVAL = Duration.ofMillis(200);
  private static final int BAD_REQUEST = 400;

  public HttpQuerySource(VerdigrisClient client) {
    this(client, () -> {});
  }

  @Override
  public void query(Statement query, RowSink rows) {
    if (tryQuery(query, rows)) {
      return;
    }
    onWait.run();
    try {
      do {
        Thread.sleep(READY_POLL_INTERVAL);
      } while (!tryQuery(query, rows));
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new QueryException("interrupted while the node was catching up", false, interrupt);
    }
  }

  /// Returns false if the node is not ready.
  private boolean tryQuery(Statement query, RowSink rows) {
    try {
      client.requiringReadyNode().query(query, null, rows);
      return true;
    } catch (ClientException failure) {
      if (failure.isNotCaughtUp()) {
        return false;
      }
      throw translate(failure);
    }
  }

  @Override
  public Watch watch(Statement query) {
    try {
      return new SubscriptionWatch(client.subscribe(query, StreamOptions.DEFAULT.skippingRows()));
    } catch (ClientException failure) {
      throw translate(failure);
    }
  }

  private static QueryException translate(ClientException failure) {
    return new QueryException(
        String.valueOf(failure.getMessage()), failure.status() == BAD_REQUEST, failure);
  }

  private record SubscriptionWatch(Subscription events) implements Watch {
    @Override
    public void listen(Runnable onChange) {
      boolean started = false;
      try {
        for (LiveEvent event : events) {
          boolean changed =
              switch (event) {
                // The result starts again if changes may have been missed.
                case LiveEvent.Start _ -> started;
                case LiveEvent.Change _ -> true;
                case LiveEvent.Row _, LiveEvent.Complete _ -> false;
              };
          started = true;
          if (changed) {
            onChange.run();
          }
        }
      } catch (ClientException failure) {
        throw translate(failure);
      }
    }

    @Override
    public void close() {
      events.close();
    }
  }
}
