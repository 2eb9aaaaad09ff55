package dev.verdigris.crr.types;

import dev.verdigris.model.SqlValue;
import org.jspecify.annotations.Nullable;

/// A row of `verdigris_discarded_writes`.
///
/// @param cause the lowercase name of a [Cause]
/// @param key the primary key; several values are joined into one string
/// @param column null for a row that has no values besides its key
/// @param winner its value is NULL if the row or column is gone
public record DiscardedWrite(
    long id,
    String cause,
    String table,
    SqlValue key,
    @Nullable String column,
    Write lost,
    Write winner) {
  /// What discarded a write.
  public enum Cause {
    /// An update or an insert of the same row.
    OVERWRITE,
    DELETE,
    /// The `ON DELETE` action of a foreign key.
    CASCADE,
    /// The `ON CONFLICT` clause of a `UNIQUE` constraint.
    UNIQUE,
    /// `DROP TABLE` or `DROP COLUMN`.
    DROP,
    /// A deletion whose tombstone was collected. The deleting node had probably received the write.
    COLLECTED,
    /// The row was kept although it may have been deleted. The discarded write is that deletion.
    REVIVED
  }

  /// One side of the conflict.
  ///
  /// @param actor in UUID format
  /// @param time the commit time in UTC
  public record Write(SqlValue value, String actor, long version, String time) {}
}
