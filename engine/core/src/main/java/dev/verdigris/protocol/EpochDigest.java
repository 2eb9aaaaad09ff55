package dev.verdigris.protocol;

/// Two hashes of the epochs that a node knows, which tell a peer how much it must send.
///
/// @param all covers every field of every epoch
/// @param settled omits the last version of each actor's newest epoch, so writes do not change it
public record EpochDigest(long all, long settled) {}
