/// Copies the results of live queries between a region and the global cluster (ADR 100). This
/// package does the I/O, and `dev.verdigris.discovery.bridge` makes the decisions.
///
/// Start with [Gateway], which runs a [Bridge] for each query. The gateway and each bridge own their
/// state on one thread, and publish immutable values.
@NullMarked
package dev.verdigris.bridge;

import org.jspecify.annotations.NullMarked;
