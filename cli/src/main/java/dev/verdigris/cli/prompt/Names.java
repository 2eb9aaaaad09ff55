package dev.verdigris.cli.prompt;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The tables of a node and their columns, for those who complete or list them. What the node keeps
/// for itself is left out.
final class Names {
  /// Of tables, views and indexes in `sqlite_schema`.
  static final String IS_OF_USERS =
      "name NOT LIKE '%\\_\\_vg\\_%' ESCAPE '\\'"
          + " AND name NOT LIKE '\\_\\_corro\\_%' ESCAPE '\\'"
          + " AND name NOT LIKE 'crsql\\_%' ESCAPE '\\'"
          + " AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'";

  /// A view may name what is no longer there; then it has no columns to tell.
  private static final String READ =
      "SELECT t.name, c.name FROM (SELECT name, type FROM"
          + " sqlite_schema WHERE type IN ('table', 'view') AND "
          + IS_OF_USERS
          + ") t"
          + " LEFT JOIN pragma_table_info(iif(t.type = 'table', t.name, NULL)) c";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long KEPT_NANOS = Duration.ofSeconds(5).toNanos();

  private final VerdigrisClient api;
  private Map<String, List<String>> columns = Map.of();
  private long readNanos;

  Names(VerdigrisClient api) {
    this.api = api;
  }

  /// Asks the node.
  ///
  /// @return the columns of each table, whatever the case of its name
  /// @throws ClientException if it does not answer
  Map<String, List<String>> read() {
    var found = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    api.query(
        Statement.of(READ),
        TIMEOUT,
        new RowSink() {
          @Override
          public void columns(List<String> names) {
            // As they are asked for.
          }

          @Override
          public void row(List<@Nullable Object> values) {
            List<String> ofTable =
                Objects.requireNonNull(
                    found.computeIfAbsent(
                        String.valueOf(values.getFirst()), _ -> new ArrayList<>()));
            if (values.getLast() != null) {
              ofTable.add(String.valueOf(values.getLast()));
            }
          }
        });
    columns = found;
    readNanos = System.nanoTime();
    return found;
  }

  /// As they were a moment ago; those from before if the node does not answer.
  Map<String, List<String>> recent() {
    if (columns.isEmpty() || System.nanoTime() - readNanos > KEPT_NANOS) {
      try {
        return read();
      } catch (ClientException _) {
        readNanos = System.nanoTime(); // not again with the next key
      }
    }
    return columns;
  }
}
