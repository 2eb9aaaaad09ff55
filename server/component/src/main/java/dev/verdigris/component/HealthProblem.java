package dev.verdigris.component;

import java.time.Instant;

/// A problem of a component that makes the node unhealthy, so that `verdigris health` and
/// `/v1/health` fail.
///
/// @param reason what is wrong, as a message for the operator
public record HealthProblem(Instant since, String reason) {}
