package dev.verdigris.node;

import java.time.Instant;

/// A problem that a node currently has.
///
/// @param code a stable name, such as `corrupt_database` or `not_caught_up`; later releases may add
///     codes
/// @param isCritical whether the application should stop relying on this node
/// @param since when the problem was first noticed
/// @param message a description for the operator
public record Problem(String code, boolean isCritical, Instant since, String message) {}
