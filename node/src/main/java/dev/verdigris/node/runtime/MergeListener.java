package dev.verdigris.node.runtime;

import dev.verdigris.model.Changeset;
import java.time.Duration;

/// Notified on the writer thread when remote changes have been merged. Implementations must be
/// fast.
public interface MergeListener {
  MergeListener NONE = new MergeListener() {};

  /// Called after a batch has been merged.
  ///
  /// @param nanos the time since the batch was queued for the writer
  default void merged(long nanos) {}

  /// Called for each changeset of the batch.
  ///
  /// @param lag the time since its commit on the originating node
  /// @param nanos the time since the batch was queued for the writer
  default void merged(Changeset.Full changeset, Duration lag, long nanos) {}
}
