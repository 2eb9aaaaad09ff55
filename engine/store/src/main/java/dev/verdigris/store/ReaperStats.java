package dev.verdigris.store;

/// Statistics of tombstone garbage collection.
///
/// @param remaining the number of tombstones after the last scan, or −1 before the first scan
/// @param removed the number removed since the store was opened
/// @param unlimited how many of the remaining ones are in users' tables that have no retention
public record ReaperStats(long remaining, long unlimited, long removed) {}
