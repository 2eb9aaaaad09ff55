package dev.verdigris.client;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains the current result of a live query from its events. This class is not thread-safe.
public final class LiveRows {
  private final SortedMap<Long, List<@Nullable Object>> rows = new TreeMap<>();
  private List<String> columns = List.of();
  private boolean complete;

  /// Applies the next event to the result.
  public void take(LiveEvent event) {
    if (event instanceof LiveEvent.Start start) {
      columns = start.columns();
      rows.clear();
      complete = false;
    } else if (event instanceof LiveEvent.Row row) {
      rows.put(row.rowId(), row.values());
    } else if (event instanceof LiveEvent.Complete) {
      complete = true;
    } else if (event instanceof LiveEvent.Change change) {
      switch (change.kind()) {
        case INSERT, UPDATE -> rows.put(change.rowId(), change.values());
        case DELETE -> rows.remove(change.rowId());
      }
    }
  }

  /// Returns the column names.
  public List<String> columns() {
    return columns;
  }

  /// Returns whether all initial rows have been received.
  public boolean isComplete() {
    return complete;
  }

  /// Returns the rows in the order in which they entered the result. The collection is an
  /// unmodifiable view that reflects later events.
  public Collection<List<@Nullable Object>> rows() {
    return Collections.unmodifiableCollection(rows.values());
  }
}
