package dev.verdigris.client;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains the current result of a live query from its events. With the events of a [Session], it
/// advances by whole transactions: the first change of one also applies the others. This class is
/// not thread-safe.
public final class LiveRows {
  private record Place(String sortKey, long rowId) {}

  private final NavigableMap<Place, List<@Nullable Object>> rows =
      new TreeMap<>(Comparator.comparing(Place::sortKey).thenComparingLong(Place::rowId));
  private final Map<Long, Place> places = new HashMap<>();
  private List<String> columns = List.of();
  private boolean complete;

  /// The last change that was applied ahead of its event.
  private long appliedChangeId = Long.MIN_VALUE;

  /// Applies the next event to the result.
  public void take(LiveEvent event) {
    switch (event) {
      case LiveEvent.Start start -> {
        columns = start.columns();
        rows.clear();
        places.clear();
        complete = false;
        appliedChangeId = Long.MIN_VALUE;
      }
      case LiveEvent.Row row -> put(row.rowId(), row.values());
      case LiveEvent.Complete _ -> complete = true;
      case LiveEvent.Change change -> apply(change);
    }
  }

  private void apply(LiveEvent.Change change) {
    if (change.changeId() > appliedChangeId) {
      Optional.ofNullable(places.remove(change.rowId())).ifPresent(rows::remove);
      if (change.kind() != LiveEvent.Kind.DELETE) {
        put(change.rowId(), change.values());
      }
      for (LiveEvent.Change next : LiveValues.of(change.values()).rest) {
        take(next);
        appliedChangeId = next.changeId();
      }
    }
  }

  private void put(long rowId, List<@Nullable Object> values) {
    var place = new Place(LiveValues.of(values).sortKey, rowId);
    places.put(rowId, place);
    rows.put(place, values);
  }

  /// Returns the column names.
  public List<String> columns() {
    return columns;
  }

  /// Returns whether all initial rows have been received.
  public boolean isComplete() {
    return complete;
  }

  /// Returns the rows in the order in which they entered the result or, in a [Session], in that of
  /// the query's `ORDER BY`. The collection is an unmodifiable view that reflects later events.
  public Collection<List<@Nullable Object>> rows() {
    return Collections.unmodifiableCollection(rows.values());
  }
}
