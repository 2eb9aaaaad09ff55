package dev.verdigris.store;

import java.time.Duration;

/// The consumer of a [Feed], which holds its own read snapshots. Called on the writer thread, which
/// blocks meanwhile.
public interface FeedListener {
  /// Called when a transaction that touched something has ended. Must be fast.
  void finished();

  /// Releases the listener's read snapshots so that the write-ahead log can be restarted.
  /// [#reacquireSnapshot] is always called afterwards, and nothing is written until it has
  /// returned.
  ///
  /// @return false if the snapshots could not be released within `timeout`; they are then still
  ///     held
  boolean releaseSnapshots(Duration timeout);

  /// Opens a new read snapshot of the state at the time [#releaseSnapshots] returned.
  void reacquireSnapshot();
}
