package dev.verdigris.node.verify;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Counters of the comparison with peers since the actor started.
///
/// @param passes the background passes that compared all tables with a peer
/// @param rowsCompared the local rows that were compared, in the background or on request
/// @param rowsRepaired the local rows that were repaired
/// @param rowsDivergent the local rows that currently are, or may be, wrong; at most 1,000
/// @param sinceLastPass the time since the last of the passes ended, or null if there was none
public record VerifyStats(
    long passes,
    long rowsCompared,
    long rowsRepaired,
    int rowsDivergent,
    @Nullable Duration sinceLastPass) {}
