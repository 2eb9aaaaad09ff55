/// Copies the results of live queries between a region and the global cluster (ADR 100).
///
/// Start with [Gateway], which decides whether this process may write, and runs a [Bridge] for each
/// query. [Difference] decides which rows are written, and [Breaker] which are held back. The
/// gateway and each bridge own their state on one thread, and publish immutable values.
@NullMarked
package dev.verdigris.bridge;

import org.jspecify.annotations.NullMarked;
