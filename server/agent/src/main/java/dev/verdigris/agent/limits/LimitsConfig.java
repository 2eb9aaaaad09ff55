package dev.verdigris.agent.limits;

import java.time.Duration;

/// The values of `[limits]`. A duration of zero disables its limit.
///
/// @param memoryMib 0 to take the budget from the memory plan
public record LimitsConfig(
    Duration readTimeout, Duration writeTimeout, Duration slowStatement, long memoryMib) {}
