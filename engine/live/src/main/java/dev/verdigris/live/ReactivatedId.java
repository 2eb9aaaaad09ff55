package dev.verdigris.live;

/// A [subscription ID][SubscriptionIds] that a client has reactivated shortly after a start, while
/// its other clients may still return. Thread-safe.
///
/// A client that resumes after the limit has received either a change of this process or a lost one.
/// In the first case it had a stream in this process that passed the limit. Each such resume therefore
/// uses up one of those streams that has ended.
final class ReactivatedId {
  private final long limit;
  private long endedStreams;
  private boolean hasReplacedStream;
  private volatile boolean isRevoked;

  /// @param limit the last change that was stored at the start
  ReactivatedId(long limit) {
    this.limit = limit;
  }

  synchronized void onStreamEnded(long lastChange) {
    if (lastChange > limit) {
      endedStreams++;
    }
  }

  /// Returns whether [#tryResume] would succeed now.
  synchronized boolean canResume(long after) {
    return after <= limit || endedStreams > 0;
  }

  synchronized boolean tryResume(long after) {
    if (!canResume(after)) {
      return false;
    }
    if (after > limit) {
      endedStreams--;
      hasReplacedStream = true;
    }
    return true;
  }

  /// Returns whether a client has resumed after the limit. It may have taken another client's place.
  synchronized boolean hasReplacedStream() {
    return hasReplacedStream;
  }

  /// Makes the streams under this ID end with an error when they are next read.
  void revoke() {
    isRevoked = true;
  }

  boolean isRevoked() {
    return isRevoked;
  }
}
