package dev.verdigris.live;

import java.util.TreeMap;

/// A [subscription ID][SubscriptionIds] that a client has reactivated shortly after a start, while
/// its other clients may still return. Thread-safe.
///
/// A client that resumes after the limit has received either a change of this process or a lost one.
/// In the first case it had a stream in this process. Each such resume therefore uses up one ended
/// stream that had come as far.
final class ReactivatedId {
  /// The most positions of ended streams. At the limit, the lowest is forgotten.
  private static final int POSITIONS_MAX = 1_024;

  private final long limit;

  /// The number of ended streams by their last change.
  private final TreeMap<Long, Integer> endedStreams = new TreeMap<>();

  private boolean hasReplacedStream;
  private volatile boolean isRevoked;

  /// @param limit the last change that was stored at the start
  ReactivatedId(long limit) {
    this.limit = limit;
  }

  synchronized void onStreamEnded(long lastChange) {
    if (lastChange > limit) {
      endedStreams.merge(lastChange, 1, Integer::sum);
      if (endedStreams.size() > POSITIONS_MAX) {
        endedStreams.pollFirstEntry();
      }
    }
  }

  /// Returns whether [#tryResume] would succeed now.
  synchronized boolean canResume(long after) {
    return after <= limit || endedStreams.ceilingKey(after) != null;
  }

  synchronized boolean tryResume(long after) {
    if (after <= limit) {
      return true;
    }
    Long position = endedStreams.ceilingKey(after);
    if (position == null) {
      return false;
    }
    endedStreams.computeIfPresent(position, (_, count) -> count == 1 ? null : count - 1);
    hasReplacedStream = true;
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
