package dev.verdigris.store;

/// Statistics of a store since it was opened.
///
/// @param transactions the number of committed client transactions
/// @param groups the number of SQLite commits that they shared
/// @param logPrunedBytes the bytes freed by removing or shrinking chunks of the version log
public record StoreStats(
    Health health,
    DiskSpace diskSpace,
    long transactions,
    long groups,
    WalStats wal,
    long logPrunedBytes,
    ReaperStats reaper) {}
