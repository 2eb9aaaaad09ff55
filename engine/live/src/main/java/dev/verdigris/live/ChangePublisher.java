package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes differences into the kept results, gives them their ids and has them told. The live
/// thread's.
final class ChangePublisher {
  /// What is kept for the next lines.
  private static final int BUFFER_BYTES_KEPT = 1 << 20;

  private final Results results;
  private final Consumer<Runnable> afterCommit;
  private JsonBytes json = new JsonBytes();

  ChangePublisher(Results results, Consumer<Runnable> afterCommit) {
    this.results = results;
    this.afterCommit = afterCommit;
  }

  /// What is to be told of one row.
  private record Event(Lines.Change type, long row, byte[] cells) {}

  /// Writes what has changed in a result, and has it told once that is durable: first what is
  /// there, then what is gone, each in the order of the rows.
  ///
  /// @return false if the result did not have all rows that have changed: what is kept is not
  ///     what the query gave before, and has to be compared with what it gives now
  boolean tell(LiveQuery query, List<Difference> differences) {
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

  /// @return null if the row that has changed is not in the result
  private @Nullable Event write(LiveQuery query, Difference difference) {
    byte[] cells = difference.after();
    if (!difference.wasThere()) {
      byte[] first = Objects.requireNonNull(cells);
      long row = query.nextRow();
      results.insert(query.number(), row, difference.key(), first);
      return new Event(Lines.Change.INSERT, row, first);
    }
    byte[] old = difference.before();
    long row = old == null ? difference.row() : results.find(query.number(), difference.key(), old);
    if (row == 0) {
      return null;
    }
    if (cells != null) {
      results.update(query.number(), row, cells);
      return new Event(Lines.Change.UPDATE, row, cells);
    }
    byte[] last = old == null ? results.cells(query.number(), row) : old;
    results.delete(query.number(), row);
    query.countRows(-1);
    return last == null ? null : new Event(Lines.Change.DELETE, row, last);
  }

  private void log(LiveQuery query, List<Event> events) {
    events.sort(
        Comparator.comparing((Event event) -> event.type() == Lines.Change.DELETE)
            .thenComparingLong(Event::row));
    json.clear();
    for (Event event : events) {
      long id = query.nextChange();
      results.log(query.number(), id, event.type(), event.row(), event.cells());
      Lines.change(json, event.type(), event.row(), event.cells(), id);
    }
    byte[] lines = json.toByteArray();
    long last = query.lastChange();
    afterCommit.accept(() -> query.channel().tell(lines, last));
    if (json.array().length > BUFFER_BYTES_KEPT) {
      json = new JsonBytes();
    }
  }
}
