/// Benchmarks clusters of real agents, which run as separate processes on the loopback interface.
/// It measures replication latency, convergence time and the time to add a node. Start with
/// `ClusterBench`, then `SteadyLoad`. `docs/performance.md` explains the results.
///
/// Scenarios run on the command's thread. `RowPoller` and each `ApiConnection` have their own
/// platform thread.
@NullMarked
package dev.verdigris.bench.cluster;

import org.jspecify.annotations.NullMarked;
