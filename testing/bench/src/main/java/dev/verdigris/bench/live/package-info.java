/// Measures live queries at the engine's own interface, in one process: how soon a commit is an
/// event, and what a live query costs that has nothing to tell, over HTTP too.
///
/// - Not here: streams between nodes (`verdigris.bench.cluster`).
/// - Imports: http, live, model, store, time, bench.engine, bench.scenario. Imported by: bench.
/// - Thread: the command's writes; an `SubscriberThread` has a platform thread of its own.
/// - Start at: `LiveBench.run`, then `ManyQueries`.
/// - Sources: `docs/performance.md` says how to read the figures.
@NullMarked
package dev.verdigris.bench.live;

import org.jspecify.annotations.NullMarked;
