package dev.verdigris.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The data that one statement of a transaction returns about the rows it wrote.
///
/// @param columns the column names of the `RETURNING` clause; empty if there is none
/// @param rows the returned rows; each value is null or a `Long`, `Double`, `String` or `byte[]`
/// @param lastInsertRowid the key of the last inserted row if the statement omitted the key and the
///     node generated it; otherwise null
public record Returned(
    List<String> columns, List<List<@Nullable Object>> rows, @Nullable Long lastInsertRowid) {
  static final Returned NOTHING = new Returned(List.of(), List.of(), null);

  public Returned {
    columns = List.copyOf(columns);
    rows = List.copyOf(rows);
  }
}
