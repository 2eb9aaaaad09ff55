package dev.verdigris.statemachine;

import java.time.Duration;

/// Somebody we look for and cannot reach.
///
/// @param whom its address, or its name in the configuration if that does not resolve
/// @param why for people
/// @param since how long ago the first attempt failed since it was last reached
public record Unreached(String whom, String why, Duration since) {}
