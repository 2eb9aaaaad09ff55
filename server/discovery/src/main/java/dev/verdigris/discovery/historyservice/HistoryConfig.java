package dev.verdigris.discovery.historyservice;

import java.time.Duration;

/// The limits of the service history.
///
/// @param retention zero if no history is kept
public record HistoryConfig(Duration retention, long bytesMax) {}
