package dev.verdigris.cli.prompt;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Caches a node's table and column names for completion and for `.tables`. Internal tables are
/// excluded.
final class SchemaNames {
  /// A condition on `sqlite_schema` that excludes internal tables, views and indexes.
  static final String IS_USER_OBJECT =
      "name NOT LIKE '%\\_\\_vg\\_%' ESCAPE '\\'"
          + " AND name NOT LIKE '\\_\\_corro\\_%' ESCAPE '\\'"
          + " AND name <> 'verdigris_discarded_writes'"
          + " AND NOT (name = 'verdigris_hosts' AND type = 'view')"
          + " AND name NOT LIKE 'crsql\\_%' ESCAPE '\\'"
          + " AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'";

  /// Does not read the columns of views, because that fails for a view that refers to a dropped
  /// table.
  private static final String NAMES_QUERY =
      "SELECT t.name, c.name FROM (SELECT name, type FROM"
          + " sqlite_schema WHERE type IN ('table', 'view') AND "
          + IS_USER_OBJECT
          + ") t"
          + " LEFT JOIN pragma_table_info(iif(t.type = 'table', t.name, NULL)) c";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long CACHE_NANOS = Duration.ofSeconds(5).toNanos();

  private final VerdigrisClient api;
  private Map<String, List<String>> columns = Map.of();
  private long readNanos;

  SchemaNames(VerdigrisClient api) {
    this.api = api;
  }

  /// Fetches the names from the node.
  ///
  /// @return the columns of each table, in a map with case-insensitive keys
  /// @throws ClientException if the query fails
  Map<String, List<String>> read() {
    var found = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    api.query(
        Statement.of(NAMES_QUERY),
        TIMEOUT,
        values -> {
          List<String> tableColumns =
              Objects.requireNonNull(
                  found.computeIfAbsent(String.valueOf(values.getFirst()), _ -> new ArrayList<>()));
          if (values.getLast() != null) {
            tableColumns.add(String.valueOf(values.getLast()));
          }
        });
    columns = found;
    readNanos = System.nanoTime();
    return found;
  }

  /// Returns recently fetched names, or older ones if the node does not respond.
  Map<String, List<String>> recent() {
    if (columns.isEmpty() || System.nanoTime() - readNanos > CACHE_NANOS) {
      try {
        return read();
      } catch (ClientException _) {
        readNanos = System.nanoTime(); // avoids retrying on every key press
      }
    }
    return columns;
  }
}
