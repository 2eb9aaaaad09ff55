/// Explains the latency of a write from a trace of the Linux scheduler. The nodes need no
/// instrumentation, so any build can be traced.
///
/// Start with [dev.verdigris.bench.trace.ThreadTimelines]. No class is thread-safe.
@NullMarked
package dev.verdigris.bench.trace;

import org.jspecify.annotations.NullMarked;
