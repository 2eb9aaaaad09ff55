package dev.verdigris.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a statement of a transaction gives back of the rows it has written.
///
/// @param columns named after `RETURNING`; empty if nothing is
/// @param rows their values, each null, `Long`, `Double`, `String` or `byte[]`
/// @param lastInsertRowid the key of the row that it inserted last, if the statement left the key
///     out and the node has picked it; else null
public record Returned(
    List<String> columns, List<List<@Nullable Object>> rows, @Nullable Long lastInsertRowid) {
  static final Returned NOTHING = new Returned(List.of(), List.of(), null);

  public Returned {
    columns = List.copyOf(columns);
    rows = List.copyOf(rows);
  }
}
