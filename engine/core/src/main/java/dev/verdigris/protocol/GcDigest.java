package dev.verdigris.protocol;

/// What a sync server needs to know about its client before it sends its state.
///
/// @param comparesKeys whether the client heeds a [GcHorizon], which release 0.4.0 does not
/// @param removals see [MemberRemovals#digest]
public record GcDigest(boolean comparesKeys, long removals) {}
