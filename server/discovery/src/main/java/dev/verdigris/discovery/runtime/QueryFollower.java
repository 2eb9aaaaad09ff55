package dev.verdigris.discovery.runtime;

import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.ResultListener;
import dev.verdigris.discovery.environment.ResultListener.InvalidResultException;
import dev.verdigris.discovery.environment.ResultListener.Row;
import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.ParameterExpander;
import dev.verdigris.live.Start;
import dev.verdigris.live.Subscription;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Passes a live query's result and changes to a listener, on a virtual thread. It subscribes again
/// whenever the stream ends or the query fails, because its tables may arrive later by replication.
public final class QueryFollower implements CatalogStore.Follower {
  private static final JsonFactory JSON = new JsonFactory();
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /// The delay after an unusable result, which may have been expensive to read.
  private static final Duration INVALID_RETRY_DELAY = Duration.ofSeconds(15);

  private final LiveQueries liveQueries;
  private final String sql;
  private final ResultListener listener;
  private final Thread thread;
  private volatile boolean isClosed;

  // The state of the current stream.
  private boolean hasColumns;
  private boolean hasResult;
  private List<Row> rows = new ArrayList<>();

  private QueryFollower(LiveQueries liveQueries, String sql, ResultListener listener) {
    this.liveQueries = liveQueries;
    this.sql = sql;
    this.listener = listener;
    thread = Thread.ofVirtual().name("discovery-query").unstarted(this::run);
  }

  public static QueryFollower start(LiveQueries liveQueries, String sql, ResultListener listener) {
    var follower = new QueryFollower(liveQueries, sql, listener);
    follower.thread.start();
    return follower;
  }

  /// Subscribes and unsubscribes at once, to find out whether a query can be followed.
  ///
  /// @throws dev.verdigris.live.SubscriptionRejectedException if it cannot be a live query
  public static void requireLive(LiveQueries liveQueries, String sql) {
    open(liveQueries, sql).events().close();
  }

  private static Subscription open(LiveQueries liveQueries, String sql) {
    return liveQueries.subscribe(
        sql,
        statement -> new ParameterExpander(statement).text(),
        new Start.InBatches(new Start.Rows()));
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
  }

  /// Waits until a closed follower has made its last call to the listener.
  public void awaitEnd() {
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      while (!isClosed) {
        Duration delay = RETRY_DELAY;
        try {
          subscribe();
        } catch (RuntimeException failure) {
          if (!isClosed) {
            listener.onFailure(FailureReason.of(failure));
          }
          delay = failure instanceof InvalidResultException ? INVALID_RETRY_DELAY : RETRY_DELAY;
        }
        Thread.sleep(delay);
      }
    } catch (InterruptedException | NodeStoppingException _) {
      // The follower was closed, or is about to be.
    }
  }

  /// Reads the live query until its stream ends.
  private void subscribe() throws InterruptedException {
    hasColumns = false;
    hasResult = false;
    rows = new ArrayList<>();
    var wakeUps = new Semaphore(0);
    Subscription subscription = open(liveQueries, sql);
    try (EventStream events = subscription.events()) {
      // A result that an earlier run has stored may lack the changes since then.
      var _ = liveQueries.awaitCurrent(subscription.id(), () -> isClosed);
      while (!isClosed) {
        wakeUps.drainPermits();
        byte[] lines = events.next(wakeUps::release);
        if (lines != null) {
          accept(lines);
        } else if (events.isEnded()) {
          return;
        } else {
          wakeUps.acquire();
        }
      }
    }
  }

  private void accept(byte[] lines) {
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), lines)) {
      while (in.nextToken() != null) {
        String event = in.nextName();
        in.nextToken();
        acceptEvent(event, in);
        in.nextToken();
      }
    }
    if (!rows.isEmpty()) {
      deliver(false);
    }
  }

  private void acceptEvent(String event, JsonParser in) {
    switch (event) {
      case "columns" -> {
        var names = new ArrayList<String>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          names.add(in.getString());
        }
        listener.onColumns(names);
        hasColumns = true;
      }
      case "row" -> rows.add(readRow(in, false));
      case "change" -> rows.add(readRow(in, "delete".equals(in.nextStringValue())));
      case "eoq", "eob" -> {
        in.skipChildren();
        hasResult = hasColumns;
        deliver(true);
      }
      case "error" -> {
        // After the initial result, a new subscription shows whether the error is permanent.
        if (!hasResult) {
          throw new InvalidResultException(in.getString());
        }
      }
      default -> throw new IllegalStateException("unknown live query event: " + event);
    }
  }

  /// Reads a row ID and its values, and skips the change ID and the sort key.
  private static Row readRow(JsonParser in, boolean isDeletion) {
    long id = in.nextLongValue(0);
    in.nextToken();
    var values = new ArrayList<@Nullable String>();
    boolean hasBlob = false;
    while (in.nextToken() != JsonToken.END_ARRAY) {
      hasBlob |= in.isExpectedStartArrayToken();
      values.add(in.getValueAsString());
      in.skipChildren();
    }
    while (in.nextToken() != JsonToken.END_ARRAY) {
      in.skipChildren();
    }
    return new Row(id, isDeletion ? null : values, hasBlob);
  }

  private void deliver(boolean isComplete) {
    List<Row> batch = rows;
    rows = new ArrayList<>();
    if (hasColumns) { // A stream that ended before it was first read has only its last changes.
      listener.onRows(batch, isComplete);
    }
  }
}
