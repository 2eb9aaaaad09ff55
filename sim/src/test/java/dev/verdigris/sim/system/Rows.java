package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rows of one table as a client has read them: the values by key and column, without NULLs.
record Rows(SortedMap<String, Map<String, String>> byKey) {
  static Rows none() {
    return new Rows(new TreeMap<>());
  }

  /// @param query returns the key, followed by `columns`
  static Rows read(Endpoint node, String query, List<String> columns) {
    Rows rows = none();
    for (List<@Nullable String> row : node.query(query)) {
      var values = new TreeMap<String, String>();
      for (int i = 0; i < columns.size(); i++) {
        String value = row.get(i + 1);
        if (value != null) {
          values.put(columns.get(i), value);
        }
      }
      rows.byKey.put(Objects.requireNonNull(row.getFirst()), values);
    }
    return rows;
  }

  /// Returns the SQL for the value that was written to a unique column, also if the row has lost a conflict
  /// and shows a placeholder. The table's key must be `id`.
  static String writtenValue(String table, String column) {
    return """
    coalesce((SELECT c.value FROM verdigris_conflicts c WHERE c.kind = 'unique' \
    AND c.table_name = '%1$s' AND c.columns = '%2$s' AND c.key = %1$s.id), %1$s.%2$s)\
    """
        .formatted(table, column);
  }

  Map<String, String> row(String key) {
    return byKey.getOrDefault(key, Map.of());
  }
}
