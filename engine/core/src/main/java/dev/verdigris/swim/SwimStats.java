package dev.verdigris.swim;

/// Membership gauges, and counters since the node started.
///
/// @param alive other members that are alive
/// @param suspected members under suspicion
/// @param down members that are down and not yet removed
/// @param failed down members that did not leave gracefully
/// @param ups times that a member came up
/// @param suspicions suspicions raised or received
/// @param accusations times that this node failed to reach a member and raised or confirmed a
///     suspicion
/// @param downs times that a member went down
/// @param verdicts times that this node declared a member down after a suspicion timed out
/// @param refutations times that this node refuted a suspicion
/// @param rejoins times that this node took a new identity
/// @param pauses times that a timer fired so late that this node must have been paused
/// @param health the local health score; 0 is healthy
/// @param updatesPending membership updates waiting to be gossiped
/// @param updatesDropped updates evicted because the queue was full
/// @param updatesSuppressed updates about flapping members that were only piggybacked on other packets
/// @param membersRejected members rejected because the member list was full
/// @param otherCluster packets and updates ignored because they belong to another cluster
/// @param implausible packets and updates ignored as invalid, mostly because their generation is
///     more than a year ahead of the local clock
public record SwimStats(
    int alive,
    int suspected,
    int down,
    int failed,
    long ups,
    long suspicions,
    long accusations,
    long downs,
    long verdicts,
    long refutations,
    long rejoins,
    long pauses,
    int health,
    int updatesPending,
    long updatesDropped,
    long updatesSuppressed,
    long membersRejected,
    long otherCluster,
    long implausible) {}
