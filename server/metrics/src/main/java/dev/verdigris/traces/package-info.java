/// Exports OpenTelemetry traces that follow a client's write to its merge on every other node. The
/// telemetry component reports each operation after it has finished. Start with `Traces`, then
/// `VersionContext`, which explains how nodes agree on a trace ID.
///
/// The classes are thread-safe, and the SDK exports spans on its own thread. See
/// `docs/operations/traces.md`, `docs/design/node.md#logs-metrics-and-traces` and W3C Trace
/// Context.
@NullMarked
package dev.verdigris.traces;

import org.jspecify.annotations.NullMarked;
