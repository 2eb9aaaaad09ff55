package dev.verdigris.discovery.history;

import java.util.List;

/// The result of a [HistoryQuery].
///
/// @param entries the newest first
/// @param beginsMillis the Unix time before which nothing is kept
/// @param next the cursor for older entries, or 0 if there are none
public record HistoryPage(List<HistoryEntry> entries, long beginsMillis, long next) {}
