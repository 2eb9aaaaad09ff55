package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.SiteVersion;
import dev.verdigris.crr.tables.Sites;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the schema prescribes for a row that violates a constraint.
///
/// @param clause the action as a schema declares it, such as `ON DELETE CASCADE`
/// @param statement the SQL that performs it, with the row's key as parameters. For an orphan, it
///     does nothing if the parent exists by then
/// @param winner the deleted parent, or the row that keeps a unique value; null if the parent has no
///     known tombstone
/// @param rowWrites the transactions that wrote the row's values, or null if one is unknown
/// @param winnerWrites the same for the winner's values or tombstone
public record PendingAction(
    Conflict conflict,
    String clause,
    String statement,
    @Nullable RowKey winner,
    @Nullable List<SiteVersion> rowWrites,
    @Nullable List<SiteVersion> winnerWrites) {

  /// Returns whether this node wrote all the values that the action concerns.
  public boolean isOnLocalWrite() {
    return rowWrites != null && rowWrites.stream().allMatch(write -> write.site() == Sites.OWN);
  }
}
