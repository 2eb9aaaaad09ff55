package dev.verdigris.store;

/// Statistics of tombstone garbage collection.
///
/// @param remaining the number of tombstones after the last scan, or −1 before the first scan
/// @param removed the number removed since the store was opened
public record ReaperStats(long remaining, long removed) {}
