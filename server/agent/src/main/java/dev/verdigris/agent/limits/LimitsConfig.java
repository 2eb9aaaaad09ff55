package dev.verdigris.agent.limits;

import java.time.Duration;

/// The values of `[limits]`. A duration of zero disables its limit.
///
/// @param memoryMib 0 to derive the budget from the heap size
public record LimitsConfig(
    Duration readTimeout, Duration writeTimeout, Duration slowStatement, long memoryMib) {}
