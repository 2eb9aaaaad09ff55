package dev.verdigris.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;

/// Receives the findings of a [Verification] as they occur.
public interface VerifyListener {
  void onDifference(Difference difference);

  /// A row that was suspected is right on the local node, compared with `peer`.
  default void onLocalRowCorrect(TableRef table, PackedKey key, ActorId peer) {}

  /// A key range has been compared with all peers. The listener may block to set the pace.
  ///
  /// @param rows the number of local rows in the range
  default void onRangeCompared(TableRef table, long rows) throws InterruptedException {}

  /// Returns whether to skip the remaining key ranges.
  default boolean isCancelled() {
    return false;
  }
}
