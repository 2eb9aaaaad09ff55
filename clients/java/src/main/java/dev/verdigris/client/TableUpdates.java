package dev.verdigris.client;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys of one table's rows as they change, until it is closed.
///
/// A connection that breaks is opened again; what changed meanwhile is not told, and a
/// [TableEvent.Start] says so.
///
/// For one thread; [#close] for any.
public final class TableUpdates implements Iterable<TableEvent>, AutoCloseable {
  private final String path;
  private final ReconnectingStream link;
  private final Iterator<TableEvent> events = new BlockingEvents<>(this::read);
  private boolean begins;

  TableUpdates(String table, ReconnectingStream link) {
    this.path =
        "/v1/updates/" + URLEncoder.encode(table, StandardCharsets.UTF_8).replace("+", "%20");
    this.link = link;
    link.openFirst(this::open);
  }

  /// The events from now on, as [Subscription#iterator].
  @Override
  public Iterator<TableEvent> iterator() {
    return events;
  }

  /// Ends the stream, also for a thread that waits in it.
  @Override
  public void close() {
    link.close();
  }

  private void open(EventStream stream) throws IOException {
    stream.post(path, "", new byte[0]);
    begins = true;
  }

  private @Nullable TableEvent read() {
    while (true) {
      EventStream stream = link.awaitOpen(this::open);
      if (stream == null) {
        return null;
      }
      if (begins) {
        begins = false;
        return new TableEvent.Start();
      }
      Map<?, ?> event = link.next(stream);
      if (event == null) {
        continue;
      }
      if (event.get("notify") instanceof List<?> change && change.size() == 2) {
        link.isWell();
        List<@Nullable Object> key = Json.values(change.get(1));
        return "delete".equals(change.get(0))
            ? new TableEvent.Deleted(key)
            : new TableEvent.Changed(key);
      }
      if (event.containsKey("error")) {
        link.broke(String.valueOf(event.get("error")));
      }
    }
  }
}
