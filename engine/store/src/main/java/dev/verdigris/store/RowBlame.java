package dev.verdigris.store;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The writes that determine the current state of one row. Earlier writes are not recorded.
///
/// @param table the table, in its own spelling
/// @param causalLength how often the row was inserted or deleted; even if it is deleted
/// @param deletion the write that deleted the row, or null if it exists
/// @param cells the cells in table order; empty if the row is deleted
/// @param notes sentences that explain the row's conflicts, such as a placeholder or a
///     discarded write
public record RowBlame(
    String table,
    List<SqlValue> key,
    long causalLength,
    @Nullable Write deletion,
    List<Cell> cells,
    List<String> notes) {
  public RowBlame {
    key = List.copyOf(key);
    cells = List.copyOf(cells);
    notes = List.copyOf(notes);
  }

  /// One column of the row.
  ///
  /// @param value the value as it was written, also if the table shows a placeholder for it
  /// @param columnVersion how often it has changed since the row was inserted
  /// @param write null if no node has written it, so that it shows the column's default
  public record Cell(String column, SqlValue value, long columnVersion, @Nullable Write write) {}

  /// One transaction.
  ///
  /// @param isLocal whether the actor is this node's current one
  /// @param address the gossip address of the actor, or null if it is not a known member
  /// @param time when it committed, by the writer's hybrid clock; null if that is no longer known
  public record Write(
      ActorId actor,
      boolean isLocal,
      @Nullable String address,
      long version,
      @Nullable Timestamp time) {}
}
