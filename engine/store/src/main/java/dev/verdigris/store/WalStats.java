package dev.verdigris.store;

/// Statistics of the write-ahead log since the store was opened.
///
/// @param bytes the size currently in use
/// @param checkpoints the number of passive checkpoints
/// @param restarts how often the writer restarted the log
/// @param blockedRestarts how often a reader prevented a restart
/// @param longReaders the number of running queries that block a restart
/// @param readersReported the number of queries logged for blocking a log that exceeded its
///     threshold
/// @param readersInterrupted the number of queries interrupted for that reason
public record WalStats(
    long bytes,
    long checkpoints,
    long restarts,
    long blockedRestarts,
    int longReaders,
    long readersReported,
    long readersInterrupted) {}
