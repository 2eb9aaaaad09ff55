/// Benchmarks the live query engine in one process: commit-to-event latency and the cost of idle
/// queries, including over HTTP. Start with `LiveBench`, then `ManyQueries`.
/// `docs/performance.md` explains the results.
///
/// The command's thread performs the writes, and each `SubscriberThread` has its own platform
/// thread.
@NullMarked
package dev.verdigris.bench.live;

import org.jspecify.annotations.NullMarked;
