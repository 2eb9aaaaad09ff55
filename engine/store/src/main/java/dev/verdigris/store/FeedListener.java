package dev.verdigris.store;

import java.time.Duration;

/// Who listens to a [Feed], with snapshots of its own. Called on the writer's thread, which waits.
public interface FeedListener {
  /// A transaction that touches something has ended. Must be quick.
  void finished();

  /// The write-ahead log is to be begun anew, which a snapshot would hinder: lets go of those
  /// that are held. Nothing is written until [#holdAgain] has returned, which is always called.
  ///
  /// @return false if it cannot within `wait`; then it holds what it held
  boolean letGo(Duration wait);

  /// Takes a snapshot again, of what was there when [#letGo] returned.
  void holdAgain();
}
