package dev.verdigris.node.status;

import java.time.Instant;

/// A problem that a node currently has.
///
/// @param since when the problem was first noticed, for display
/// @param message what is wrong and what to do, for the operator
public record NodeProblem(ProblemCode code, Instant since, String message) {}
