package dev.verdigris.sim;

import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.ResultListener;
import dev.verdigris.discovery.environment.ResultListener.Row;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Stands in for a live query: it runs the query again after each change of the database, and reports
/// the difference. Its rows must be distinct.
final class DiscoveryLiveQuery implements CatalogStore.Follower {
  /// Queues a run of the query.
  final Runnable wake;

  private final Connection connection;
  private final String sql;
  private final ResultListener listener;
  private final Map<List<@Nullable String>, Long> rowIds = new LinkedHashMap<>();
  private long lastRowId;
  private boolean hasResult;
  private boolean isClosed;

  DiscoveryLiveQuery(
      Connection connection, String sql, ResultListener listener, DiscoveryQueue queue) {
    this.connection = connection;
    this.sql = sql;
    this.listener = listener;
    wake = queue.coalescing(this::run);
  }

  private void run() {
    if (isClosed) {
      return;
    }
    var changes = new ArrayList<Row>();
    var gone = new HashSet<>(rowIds.keySet());
    List<String> columns;
    try (Statement query = connection.prepare(sql)) {
      columns = IntStream.range(0, query.columnCount()).mapToObj(query::columnName).toList();
      while (query.step()) {
        var values = new ArrayList<@Nullable String>();
        IntStream.range(0, columns.size()).forEach(i -> values.add(query.columnText(i)));
        if (!gone.remove(values)) {
          rowIds.put(values, ++lastRowId);
          changes.add(new Row(lastRowId, values, false));
        }
      }
    }
    gone.forEach(
        values -> changes.add(new Row(Objects.requireNonNull(rowIds.remove(values)), null, false)));
    if (!hasResult) {
      listener.onColumns(columns);
    }
    if (!hasResult || !changes.isEmpty()) {
      listener.onRows(changes, true);
    }
    hasResult = true;
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
