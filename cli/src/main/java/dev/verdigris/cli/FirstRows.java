package dev.verdigris.cli;

import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The first rows of a query in the order that it asks for. The events of a live query do not carry
/// it, so it is read anew.
interface FirstRows {
  /// @return at most `count` rows
  /// @throws dev.verdigris.client.ClientException if they cannot be read
  List<List<@Nullable Object>> read(int count);

  /// @return null if the query asks for no order
  static @Nullable FirstRows of(VerdigrisClient api, Statement query) {
    // Where the word means something else, the rows are read once too often.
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
          new RowSink() {
            @Override
            public void columns(List<String> names) {
              // As the events name them.
            }

            @Override
            public void row(List<@Nullable Object> values) {
              rows.add(values);
              if (rows.size() == count) {
                throw new Enough();
              }
            }
          });
    } catch (Enough _) {
      // The node ends the query when we hang up.
    }
    return rows;
  }

  /// Ends an answer of which no more is wanted.
  final class Enough extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Enough() {
      super(null, null, false, false);
    }
  }
}
