package dev.verdigris.discovery.environment;

/// A condition that makes the node unhealthy while it lasts.
///
/// @param sinceMillis the Unix time at which it began
/// @param reason what is wrong, as a message for the operator
public record Problem(long sinceMillis, String reason) {}
