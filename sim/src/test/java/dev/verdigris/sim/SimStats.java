package dev.verdigris.sim;

/// Counters for a run.
///
/// @param events inputs handled by all nodes
/// @param packets messages sent, including stream messages
/// @param virtualMillis the virtual duration of the run
/// @param commits local transactions
/// @param batches applied batches of remote changes
/// @param suspicions suspicions raised by any node
/// @param syncs syncs started as a client
/// @param crashes host crashes
/// @param traceHash a hash that is equal for identical runs
public record SimStats(
    long events,
    long packets,
    long virtualMillis,
    long commits,
    long batches,
    long suspicions,
    long syncs,
    long crashes,
    long traceHash) {}
