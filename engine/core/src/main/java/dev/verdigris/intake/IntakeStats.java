package dev.verdigris.intake;

/// Statistics of incoming changesets since the node started.
///
/// @param queued new changesets that were queued
/// @param duplicates changesets that were already stored, queued or being applied
/// @param dropped broadcast changesets dropped because the queue was full
/// @param batchesFailed batches that failed as a whole
/// @param waiting changesets currently in the queue
/// @param waitingBytes their estimated size
public record IntakeStats(
    long queued,
    long duplicates,
    long dropped,
    long batchesFailed,
    int waiting,
    long waitingBytes) {}
