package dev.verdigris.client;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// A subscription to a live query. It delivers the rows of the result and then every change to
/// them, until it is closed.
///
/// If the connection fails, the subscription reconnects and resumes after the last change it
/// delivered. If it cannot resume, because the node no longer retains the changes or the client
/// failed over to another node, it restarts with a [LiveEvent.Start] and the full result. Change
/// IDs are consecutive, so a missed change is always detected.
///
/// Only one thread may iterate, but any thread may call [#close] and [#position].
public final class Subscription implements Iterable<LiveEvent>, AutoCloseable {
  private static final String PATH = "/v1/subscriptions";
  private static final long UNKNOWN = StreamEvent.UNKNOWN;

  /// The number of consecutive stream errors, with no progress between them, after which the
  /// subscription fails. After the second error it restarts from the initial rows.
  private static final int FAILURES_MAX = 3;

  private final byte[] statement;
  private final boolean skipRows;
  private final String format;
  private final ReconnectingStream connection;
  private final Iterator<LiveEvent> events = new BlockingEvents<>(this::read);

  /// The changes since the end of the last batch of transactions.
  private final List<LiveEvent.Change> batch = new ArrayList<>();

  /// The changes of a complete batch that have not been delivered.
  private final Queue<LiveEvent.Change> ready = new ArrayDeque<>();

  private volatile @Nullable Position position;
  private @Nullable String id;
  private long lastChange = UNKNOWN;
  private boolean needsStartEvent;
  private boolean isLoading;
  private boolean hasBatches;
  private int failures;

  /// @param format query parameters that select the form of errors and values, each preceded by `&`
  /// @param wait query parameters for the first connection only. A reconnection does not wait for
  ///     earlier writes, whose node may be the one that failed
  Subscription(
      Statement statement,
      StreamOptions options,
      ReconnectingStream connection,
      String format,
      String wait) {
    this.format = format;
    this.statement = Json.statement(statement);
    this.skipRows = options.skipRows();
    this.connection = connection;
    this.position = options.from();
    connection.openFirst(stream -> open(stream, format + wait));
  }

  /// Returns an iterator over the remaining events. It blocks until an event arrives, and ends when
  /// the subscription is closed or the thread is interrupted.
  ///
  /// The iterator throws [ClientException] if a node rejects the subscription, or if no node is
  /// reachable for longer than [StreamOptions#patience()].
  @Override
  public Iterator<LiveEvent> iterator() {
    return events;
  }

  /// Returns the position after the last delivered event, from which a later subscription can
  /// resume. Returns null until the initial rows are complete.
  public @Nullable Position position() {
    return position;
  }

  /// Closes the stream and unblocks a thread that is waiting for an event.
  @Override
  public void close() {
    connection.close();
  }

  private void open(EventStream stream, String parameters) throws IOException {
    batch.clear();
    isLoading = false;
    Position last = position;
    if (last == null
        || !last.node().equals(stream.node())
        || !tryResume(stream, parameters, last)) {
      position = null;
      lastChange = UNKNOWN;
      needsStartEvent = skipRows;
      stream.post(PATH, parameters + "&skip_rows=" + skipRows, statement);
      id = stream.header("corro-query-id");
    }
    hasBatches = stream.header("verdigris-batches") != null;
  }

  /// Tries to resume at `last`. The request includes the statement, so that the position cannot
  /// resume a different query.
  private boolean tryResume(EventStream stream, String parameters, Position last)
      throws IOException {
    try {
      stream.post(
          PATH, parameters + "&skip_rows=" + skipRows + "&from=" + last.changeId(), statement);
    } catch (ClientException rejection) {
      if (rejection.isRetryable()) {
        throw rejection;
      }
      return false;
    }
    id = last.subscription();
    lastChange = last.changeId();
    if (!last.subscription().equals(stream.header("corro-query-id"))) {
      return false;
    }
    stream.share(last.subscription() + format, lastChange);
    return true;
  }

  private @Nullable LiveEvent read() {
    while (true) {
      EventStream stream =
          connection.awaitOpen(next -> open(next, format + Session.REQUIRE_JOINED));
      if (stream == null) {
        return null;
      }
      if (needsStartEvent) {
        needsStartEvent = false;
        return new LiveEvent.Start(List.of());
      }
      LiveEvent.Change change = ready.poll();
      if (change != null) {
        advanceTo(change.changeId(), stream);
        return change;
      }
      StreamEvent event = connection.next(stream);
      LiveEvent decoded = event == null ? null : handleEvent(event, stream);
      if (decoded != null) {
        return decoded;
      }
    }
  }

  /// @return the event to deliver, or null if there is nothing to deliver
  private @Nullable LiveEvent handleEvent(StreamEvent event, EventStream stream) {
    return switch (event) {
      case StreamEvent.Columns columns -> {
        position = null;
        isLoading = true;
        yield new LiveEvent.Start(columns.names());
      }
      case StreamEvent.Row row ->
          new LiveEvent.Row(row.rowId(), new LiveValues(Json.values(row.values()), row.sortKey()));
      case StreamEvent.EndOfQuery end -> {
        lastChange = end.changeId();
        yield hasBatches ? null : endBatch(stream);
      }
      case StreamEvent.EndOfBatch _ -> endBatch(stream);
      case StreamEvent.Change change -> handleChange(change, stream);
      case StreamEvent.Failure failure -> {
        fail(ClientException.decode(200, failure.error()));
        yield null;
      }
      case StreamEvent.Notification _, StreamEvent.Unknown _ -> null;
    };
  }

  private @Nullable LiveEvent handleChange(StreamEvent.Change change, EventStream stream) {
    long changeId = change.changeId();
    if (lastChange != UNKNOWN && changeId != lastChange + 1) {
      fail(
          new ClientException(
              200, "expected change " + (lastChange + 1) + " but received change " + changeId));
      return null;
    }
    lastChange = changeId;
    var values =
        new LiveValues(
            stream.isShared() ? Json.copyValues(change.values()) : Json.values(change.values()),
            change.sortKey());
    var decoded =
        new LiveEvent.Change(
            LiveEvent.Kind.valueOf(change.kind().toUpperCase(Locale.ROOT)),
            change.rowId(),
            values,
            changeId);
    if (!hasBatches) {
      advanceTo(changeId, stream);
    } else if (!isLoading) {
      batch.add(decoded);
      return null;
    }
    return decoded;
  }

  private @Nullable LiveEvent endBatch(EventStream stream) {
    if (isLoading || !hasBatches) {
      isLoading = false;
      advanceTo(lastChange, stream);
      return new LiveEvent.Complete(lastChange);
    }
    if (!batch.isEmpty()) {
      LiveValues.of(batch.get(0).values()).rest = List.copyOf(batch.subList(1, batch.size()));
      ready.addAll(batch);
      batch.clear();
    }
    return null;
  }

  private void advanceTo(long changeId, EventStream stream) {
    if (id != null && changeId != UNKNOWN) {
      position = new Position(stream.node(), id, changeId);
      stream.share(id + format, lastChange);
    }
    failures = 0;
    connection.markHealthy();
  }

  private void fail(ClientException error) {
    failures++;
    if (failures >= FAILURES_MAX) {
      connection.close();
      throw error;
    }
    if (failures > 1) {
      position = null;
    }
    connection.handleFailure(String.valueOf(error.getMessage()));
  }
}
