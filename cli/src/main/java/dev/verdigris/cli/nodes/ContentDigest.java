package dev.verdigris.cli.nodes;

/// A digest of all replicated rows of a node.
///
/// @param rows the digest of the row values, which is equal on nodes that have the same data
/// @param clocks the digest of the CRDT metadata, which is equal on nodes that will resolve future
///     conflicts in the same way
public record ContentDigest(long rowCount, String rows, String clocks) {}
