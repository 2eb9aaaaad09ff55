package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies differences to the stored results, assigns change IDs, and publishes the changes.
/// Confined to the live thread.
final class ChangePublisher {
  /// The largest serialization buffer that is retained for reuse.
  private static final int RETAINED_BUFFER_BYTES_MAX = 1 << 20;

  private final ResultWriter results;
  private final Consumer<Runnable> afterCommit;
  private JsonBytes json = new JsonBytes();

  ChangePublisher(ResultWriter results, Consumer<Runnable> afterCommit) {
    this.results = results;
    this.afterCommit = afterCommit;
  }

  /// A change to one row.
  private record Event(EventJson.ChangeType type, long row, byte[] cells) {}

  /// Stores the changes to a result and publishes them after the commit. Inserts and updates come
  /// before deletes, and each group is ordered by row ID.
  ///
  /// @return false if a changed row was missing from the stored result, which is then inconsistent
  ///     and needs a full re-evaluation
  boolean publish(LiveQuery query, List<Difference> differences) {
    var events = new ArrayList<Event>(differences.size());
    for (Difference difference : differences) {
      Event event = write(query, difference);
      if (event != null) {
        events.add(event);
      }
    }
    if (!events.isEmpty() && query.isOpen()) {
      log(query, events);
    }
    return events.size() == differences.size();
  }

  /// @return null if the changed row is not in the stored result
  private @Nullable Event write(LiveQuery query, Difference difference) {
    byte[] cells = difference.after();
    if (!difference.existedBefore()) {
      byte[] first = Objects.requireNonNull(cells);
      long row = query.nextRow();
      results.insert(query.number(), row, difference.key(), first);
      return new Event(EventJson.ChangeType.INSERT, row, first);
    }
    byte[] old = difference.before();
    long row = old == null ? difference.row() : results.find(query.number(), difference.key(), old);
    if (row == 0) {
      return null;
    }
    if (cells != null) {
      results.update(query.number(), row, cells);
      return new Event(EventJson.ChangeType.UPDATE, row, cells);
    }
    byte[] last = old == null ? results.cells(query.number(), row) : old;
    results.delete(query.number(), row);
    query.countRows(-1);
    return last == null ? null : new Event(EventJson.ChangeType.DELETE, row, last);
  }

  private void log(LiveQuery query, List<Event> events) {
    events.sort(
        Comparator.comparing((Event event) -> event.type() == EventJson.ChangeType.DELETE)
            .thenComparingLong(Event::row));
    json.clear();
    for (Event event : events) {
      long id = query.nextChange();
      results.appendChange(query.number(), id, event.type(), event.row(), event.cells());
      EventJson.change(json, event.type(), event.row(), event.cells(), id);
    }
    byte[] lines = json.toByteArray();
    long last = query.lastChange();
    afterCommit.accept(() -> query.channel().publish(lines, last));
    if (json.array().length > RETAINED_BUFFER_BYTES_MAX) {
      json = new JsonBytes();
    }
  }
}
