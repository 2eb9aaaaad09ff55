/// The `[limits]` section, and the admin commands and metrics for running
/// statements. The store's `StatementRegistry` enforces the limits. Start with [LimitsComponent].
/// All classes are thread-safe.
@NullMarked
package dev.verdigris.agent.limits;

import org.jspecify.annotations.NullMarked;
