/// Traces for OpenTelemetry: from a client's write to its merge on every other node.
///
/// - Not here: what happens; the agent tells of it when it has ended.
/// - Imports: core model, OpenTelemetry. Imported by: agent.
/// - Thread: safe for any; spans leave on a thread of the library.
/// - Start at: `Traces`, then `VersionContext`, which says how nodes agree on a trace.
/// - Sources: `docs/traces.md`; `docs/adr/0043-derive-trace-ids-from-versions.md`; W3C Trace Context.
@NullMarked
package dev.verdigris.traces;

import org.jspecify.annotations.NullMarked;
