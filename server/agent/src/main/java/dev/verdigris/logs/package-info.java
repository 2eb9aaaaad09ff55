/// What the node writes into its log, and in which form.
///
/// - Not here: the events themselves; everybody logs through `System.Logger`.
/// - Imports: nothing of ours. Imported by: config, agent.
/// - Thread: filters are immutable values; `Logging` may be called from any thread.
/// - Start at: `LogFilter.parse`, then `Logging`.
/// - Sources: the filters of Rust's `tracing-subscriber` 0.3, as Corrosion takes them.
@NullMarked
package dev.verdigris.logs;

import org.jspecify.annotations.NullMarked;
