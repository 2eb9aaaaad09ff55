package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.model.PackedKey;
import java.util.List;

/// Moves the live rows of one table between the table and shadow storage. Their clocks and written
/// values do not change, and no foreign key action runs.
public interface RowPlacement {
  /// Makes a row [hidden][dev.verdigris.crr.tables.HiddenRows].
  void hide(PackedKey key);

  /// Inserts a row again, so that it is hidden exactly if the table cannot store it.
  ///
  /// @param lost the unique keys for which the row must show a placeholder
  void reinsert(PackedKey key, List<UniqueKey> lost);
}
