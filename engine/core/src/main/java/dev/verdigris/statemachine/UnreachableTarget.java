package dev.verdigris.statemachine;

import java.time.Duration;

/// A node that this node tries to reach but cannot.
///
/// @param target its address, or its configured name if that does not resolve
/// @param reason a human-readable cause
/// @param duration the time since the first failure after it was last reached
public record UnreachableTarget(String target, String reason, Duration duration) {}
