package dev.verdigris.broadcast;

import java.time.Duration;

/// Size limits of broadcasting. All byte counts are estimates. Rumor IDs are not counted,
/// so advertisements and requests are sent regardless of any backlog.
///
/// @param pendingMax the most changesets waiting to be sent or resent. At the limit, the oldest of
///     the most-sent ones is dropped
/// @param pendingBytesMax the same limit in bytes
/// @param peerWaitingBytesMax the most bytes queued for one peer. At the limit, the oldest
///     changeset is dropped; the peer can request it or get it through sync
/// @param pushBytesMax changesets for one peer are batched up to this size; a larger one is sent
///     alone
/// @param cacheTtl how long a changeset is cached for peers that request it. It should exceed the
///     longest time that a peer needs to learn the ID and send a request
/// @param cacheEntriesMax the most cached changesets. At the limit, the oldest is evicted
/// @param cacheBytesMax the same limit in bytes
/// @param responsesMax the most requested copies sent per changeset. Further requests are ignored,
///     and those peers try other nodes
/// @param missingMax the most rumors that were advertised but not yet received. Further ones are
///     left to sync
/// @param missingPerPeerMax the same limit for the rumors that one peer advertised first
/// @param pendingIdsMax the most rumor IDs queued for one peer. At the limit, they are sent
///     immediately
public record BroadcastLimits(
    int pendingMax,
    long pendingBytesMax,
    long peerWaitingBytesMax,
    long pushBytesMax,
    Duration cacheTtl,
    int cacheEntriesMax,
    long cacheBytesMax,
    int responsesMax,
    int missingMax,
    int missingPerPeerMax,
    int pendingIdsMax) {
  public static final BroadcastLimits DEFAULT =
      new BroadcastLimits(
          20_000,
          64L << 20,
          8L << 20,
          64L << 10,
          Duration.ofSeconds(10),
          8_192,
          16L << 20,
          32,
          8_192,
          2_048,
          1_024);

  public BroadcastLimits {
    if (pendingMax < 1
        || pendingBytesMax < 1
        || peerWaitingBytesMax < 1
        || pushBytesMax < 1
        || !cacheTtl.isPositive()
        || cacheEntriesMax < 1
        || cacheBytesMax < 1
        || responsesMax < 1
        || missingMax < 1
        || missingPerPeerMax < 1
        || pendingIdsMax < 1
        || pendingIdsMax > IDS_PER_MESSAGE_MAX) {
      throw new IllegalArgumentException("a broadcast limit is out of range: " + this);
    }
  }

  /// The most rumor IDs that fit in one message.
  private static final int IDS_PER_MESSAGE_MAX = 4_096;
}
