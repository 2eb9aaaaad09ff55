package dev.verdigris.cli.query;

import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the first rows of a query in its `ORDER BY` order. Live query events do not carry the
/// order, so the query must be run again.
interface OrderedRowReader {
  /// @return at most `count` rows
  /// @throws dev.verdigris.client.ClientException if the query fails
  List<List<@Nullable Object>> read(int count);

  /// @return the reader, or null if the query has no `ORDER BY`
  static @Nullable OrderedRowReader of(VerdigrisClient api, Statement query) {
    // A false match, such as the word in a string literal, only causes unnecessary queries.
    boolean isOrdered =
        Pattern.compile("\\border\\b", Pattern.CASE_INSENSITIVE).matcher(query.sql()).find();
    return isOrdered ? count -> read(api, query, count) : null;
  }

  private static List<List<@Nullable Object>> read(
      VerdigrisClient api, Statement query, int count) {
    var rows = new ArrayList<List<@Nullable Object>>();
    try {
      api.query(
          query,
          null,
          values -> {
            rows.add(values);
            if (rows.size() == count) {
              throw new LimitReachedException();
            }
          });
    } catch (LimitReachedException _) {
      // Closing the connection makes the node cancel the query.
    }
    return rows;
  }

  /// Thrown to stop reading a result once enough rows have arrived.
  final class LimitReachedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private LimitReachedException() {
      super(null, null, false, false);
    }
  }
}
