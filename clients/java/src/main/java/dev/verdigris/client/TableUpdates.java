package dev.verdigris.client;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stream of the primary keys of the rows that change in one table.
///
/// If the connection fails, the stream reconnects and delivers a [TableEvent.Start]. Changes made
/// while it was disconnected are not reported.
///
/// Only one thread may iterate, but any thread may call [#close].
public final class TableUpdates implements Iterable<TableEvent>, AutoCloseable {
  private final String path;
  private final ReconnectingStream connection;
  private final Iterator<TableEvent> events = new BlockingEvents<>(this::read);
  private boolean needsStartEvent;

  TableUpdates(String table, ReconnectingStream connection) {
    this.path =
        "/v1/updates/" + URLEncoder.encode(table, StandardCharsets.UTF_8).replace("+", "%20");
    this.connection = connection;
    connection.openFirst(this::open);
  }

  /// Returns an iterator over the remaining events, which behaves like [Subscription#iterator].
  @Override
  public Iterator<TableEvent> iterator() {
    return events;
  }

  /// Closes the stream and unblocks a thread that is waiting for an event.
  @Override
  public void close() {
    connection.close();
  }

  private void open(EventStream stream) throws IOException {
    stream.post(path, "", new byte[0]);
    needsStartEvent = true;
  }

  private @Nullable TableEvent read() {
    while (true) {
      EventStream stream = connection.awaitOpen(this::open);
      if (stream == null) {
        return null;
      }
      if (needsStartEvent) {
        needsStartEvent = false;
        return new TableEvent.Start();
      }
      StreamEvent event = connection.next(stream);
      if (event instanceof StreamEvent.Notification change) {
        connection.markHealthy();
        List<@Nullable Object> key = Json.values(change.key());
        return change.isDeletion() ? new TableEvent.Deleted(key) : new TableEvent.Changed(key);
      }
      if (event instanceof StreamEvent.Failure failure) {
        connection.handleFailure(String.valueOf(failure.error()));
      }
    }
  }
}
