package dev.verdigris.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Receives the result of a query as it is streamed from the node.
@FunctionalInterface
public interface RowSink {
  /// Receives the column names. It is called once, before the first row, and does nothing by default.
  default void columns(List<String> names) {}

  /// Receives one row.
  ///
  /// @param values the row's values; each is null or a `Long`, `Double`, `String` or `byte[]`
  void row(List<@Nullable Object> values);
}
