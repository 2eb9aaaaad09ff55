package dev.verdigris.discovery.environment;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Receives the result of a live query, and then its changes. The calls come one at a time. They may
/// block, and may throw [InvalidResultException].
public interface ResultListener {
  /// A row that was added, changed or deleted.
  ///
  /// @param id identifies the row until the next call of [#onColumns]
  /// @param values as text, with null for NULL and for a BLOB; null if the row was deleted
  record Row(long id, @Nullable List<@Nullable String> values, boolean hasBlob) {}

  /// Rejects a result. The query then counts as failed, and is run again later.
  final class InvalidResultException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvalidResultException(String message) {
      super(message, null, false, false);
    }
  }

  /// Starts a result, which replaces all earlier rows once it is complete.
  void onColumns(List<String> names);

  /// @param isComplete whether the rows so far are the whole result, as it was between two
  ///     transactions
  void onRows(List<Row> rows, boolean isComplete);

  /// Reports that the query has no result until the next one is complete.
  void onFailure(String reason);
}
