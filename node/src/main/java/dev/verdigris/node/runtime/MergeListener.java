package dev.verdigris.node.runtime;

import dev.verdigris.model.Changeset;
import java.time.Duration;

/// Told of changes of other nodes as they are written, on the writer's thread. Must be quick.
public interface MergeListener {
  MergeListener NONE = new MergeListener() {};

  /// A batch is written.
  ///
  /// @param nanos since it was handed to the writer
  default void merged(long nanos) {}

  /// Called for each changeset of it.
  ///
  /// @param lag since its commit on the node it comes from
  /// @param nanos since it was handed to the writer
  default void merged(Changeset.Full changeset, Duration lag, long nanos) {}
}
