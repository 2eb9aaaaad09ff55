package dev.verdigris.protocol;

/// Tells a sync server which parts of the tombstone GC state the client already has.
///
/// @param quorumFoundedAt see [Quorum#foundedAt]
/// @param quorumConfirmedAt see [Quorum#confirmedAt]
/// @param removals see [MemberRemovals#digest]
public record GcDigest(long quorumFoundedAt, long quorumConfirmedAt, long removals) {}
