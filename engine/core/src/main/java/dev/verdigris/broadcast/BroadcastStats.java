package dev.verdigris.broadcast;

/// Broadcast statistics since the node started.
///
/// @param originated local changesets broadcast
/// @param relayed remote changesets relayed
/// @param duplicates pushed changesets that were already stored or queued
/// @param rumorsSent copies of changesets sent, counted once per recipient
/// @param bytesSent their estimated size
/// @param messagesSent messages sent, including those that carry only rumor IDs
/// @param dropped changesets dropped because a queue was full, possibly after some copies were sent
/// @param leftToSync copies of bulk data that were not sent because a link had no room
/// @param pending changesets currently waiting to be sent or resent
/// @param pendingBytes their estimated size
/// @param requested requests sent for rumors that did not arrive
/// @param served rumors sent in response to a request
/// @param rejected requests for rumors that were not cached or were requested too often
/// @param missing rumors currently advertised but not yet received
/// @param missingRejected advertised rumors left to sync because too many were missing
/// @param cached changesets currently cached for peers that request them
/// @param cachedBytes their estimated size
public record BroadcastStats(
    long originated,
    long relayed,
    long duplicates,
    long rumorsSent,
    long bytesSent,
    long messagesSent,
    long dropped,
    long leftToSync,
    int pending,
    long pendingBytes,
    long requested,
    long served,
    long rejected,
    int missing,
    long missingRejected,
    int cached,
    long cachedBytes) {}
