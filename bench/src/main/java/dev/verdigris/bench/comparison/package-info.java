/// Compares Verdigris with alternative products by running the same workloads in turn on three
/// nodes of each, using each product's own client. The adapters for other products are in
/// `bench/peers`, outside the Maven build. Start with `PeersBench.run`, then `Product` and
/// `ComparisonBenchmark`. `docs/performance.md` explains the report.
///
/// Benchmarks run on the command's thread. Each client and each watch has its own thread.
@NullMarked
package dev.verdigris.bench.comparison;

import org.jspecify.annotations.NullMarked;
