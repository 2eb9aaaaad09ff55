package dev.verdigris.client;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A live query: its rows, and from then on every change of them, until it is closed.
///
/// A connection that breaks is opened again, and the changes go on behind the last one that was
/// taken. Where that is not possible, because the node does not know it any more or another one has
/// to stand in, the result begins anew with a [LiveEvent.Start]. The changes of a subscription are
/// numbered without gaps, so none can get lost unseen.
///
/// For one thread; [#close] and [#position] for any.
public final class Subscription implements Iterable<LiveEvent>, AutoCloseable {
  private static final String PATH = "/v1/subscriptions";
  private static final long UNKNOWN = -1;

  /// Times that a node may fail to go on, without any event between, until its word is final. The
  /// second time, the result begins anew.
  private static final int FAILURES_MAX = 3;

  private final byte[] statement;
  private final boolean skipRows;
  private final ReconnectingStream link;
  private final Iterator<LiveEvent> events = new BlockingEvents<>(this::read);
  private volatile @Nullable Position position;
  private @Nullable String id;
  private long lastChange = UNKNOWN;
  private boolean beginsBare;
  private int failures;

  Subscription(Statement statement, StreamOptions options, ReconnectingStream link) {
    this.statement = Json.statement(statement);
    this.skipRows = options.skipRows();
    this.link = link;
    this.position = options.from();
    link.openFirst(this::open);
  }

  /// The events from now on; waits for each. Ends when this is closed or the thread is
  /// interrupted.
  ///
  /// While it runs it throws a [ClientException] if the nodes refuse to go on, or stay away for
  /// longer than the patience lasts.
  @Override
  public Iterator<LiveEvent> iterator() {
    return events;
  }

  /// Where one can go on later, the event that was taken last included; null while the rows are
  /// still coming.
  public @Nullable Position position() {
    return position;
  }

  /// Ends the stream, also for a thread that waits in it.
  @Override
  public void close() {
    link.close();
  }

  private void open(EventStream stream) throws IOException {
    Position last = position;
    if (last != null && last.node().equals(stream.node()) && resumes(stream, last)) {
      return;
    }
    position = null;
    lastChange = UNKNOWN;
    beginsBare = skipRows;
    stream.post(PATH, "&skip_rows=" + skipRows, statement);
    id = stream.header("corro-query-id");
  }

  /// The statement goes along, so that what is resumed is what is meant.
  private boolean resumes(EventStream stream, Position last) throws IOException {
    try {
      stream.post(PATH, "&skip_rows=" + skipRows + "&from=" + last.changeId(), statement);
    } catch (ClientException refusal) {
      if (refusal.mayPass()) {
        throw refusal;
      }
      return false;
    }
    id = last.subscription();
    lastChange = last.changeId();
    if (!last.subscription().equals(stream.header("corro-query-id"))) {
      return false;
    }
    stream.share(last.subscription(), lastChange);
    return true;
  }

  private @Nullable LiveEvent read() {
    while (true) {
      EventStream stream = link.awaitOpen(this::open);
      if (stream == null) {
        return null;
      }
      if (beginsBare) {
        beginsBare = false;
        return new LiveEvent.Start(List.of());
      }
      Map<?, ?> event = link.next(stream);
      LiveEvent known = event == null ? null : take(event, stream);
      if (known != null) {
        return known;
      }
    }
  }

  /// @return null if it says nothing that the caller must know
  private @Nullable LiveEvent take(Map<?, ?> event, EventStream stream) {
    if (event.get("columns") instanceof List<?> names) {
      position = null;
      return new LiveEvent.Start(names.stream().map(String::valueOf).toList());
    }
    if (event.get("row") instanceof List<?> row) {
      return new LiveEvent.Row(number(row.get(0)), Json.values(row.get(1)));
    }
    if (event.get("eoq") instanceof Map<?, ?> end) {
      long changeId = number(end.get("change_id"));
      reached(changeId, stream);
      return new LiveEvent.Complete(changeId);
    }
    if (event.get("change") instanceof List<?> change && change.size() == 4) {
      long changeId = number(change.get(3));
      if (lastChange != UNKNOWN && changeId != lastChange + 1) {
        fail("after change " + lastChange + " came " + changeId);
        return null;
      }
      reached(changeId, stream);
      return new LiveEvent.Change(
          kind(change.get(0)),
          number(change.get(1)),
          stream.isShared() ? Json.copied(change.get(2)) : Json.values(change.get(2)),
          changeId);
    }
    if (event.containsKey("error")) {
      fail(String.valueOf(event.get("error")));
    }
    return null; // or a kind of event that a later version has
  }

  private void reached(long changeId, EventStream stream) {
    lastChange = changeId;
    if (id != null && changeId != UNKNOWN) {
      position = new Position(stream.node(), id, changeId);
      stream.share(id, changeId);
    }
    failures = 0;
    link.isWell();
  }

  private void fail(String why) {
    failures++;
    if (failures >= FAILURES_MAX) {
      link.close();
      throw new ClientException(200, why);
    }
    if (failures > 1) {
      position = null;
    }
    link.broke(why);
  }

  private static long number(@Nullable Object json) {
    return json instanceof Long number ? number : UNKNOWN;
  }

  private static LiveEvent.Kind kind(@Nullable Object json) {
    return LiveEvent.Kind.valueOf(String.valueOf(json).toUpperCase(Locale.ROOT));
  }
}
