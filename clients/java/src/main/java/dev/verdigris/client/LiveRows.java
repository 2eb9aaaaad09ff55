package dev.verdigris.client;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The result of a live query as it is now, made of its events. Not for several threads at once.
public final class LiveRows {
  private final SortedMap<Long, List<@Nullable Object>> rows = new TreeMap<>();
  private List<String> columns = List.of();
  private boolean complete;

  /// Takes the next event in.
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

  /// The names of the columns.
  public List<String> columns() {
    return columns;
  }

  /// False while the first rows are still coming.
  public boolean isComplete() {
    return complete;
  }

  /// The rows, in the order in which they came into the result; changes with it.
  public Collection<List<@Nullable Object>> rows() {
    return Collections.unmodifiableCollection(rows.values());
  }
}
