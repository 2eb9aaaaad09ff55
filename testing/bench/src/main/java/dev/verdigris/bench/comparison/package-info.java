/// Measures whole nodes beside what a user would pick instead: the same work on three nodes of each
/// product, in turns, with each product's own client.
///
/// - Not here: the other products, whose clients are no part of the build (`testing/bench/peers`); two
///   nodes and a PostgreSQL by themselves (`verdigris.bench.postgres`).
/// - Imports: cli.nodes, client, bench.engine, bench.postgres, bench.scenario. Imported by: bench.
/// - Thread: the command's; each caller and each watch has one of its own.
/// - Start at: `PeersBench.run`, then `Product` and `ComparisonBenchmark`.
/// - Sources: `docs/performance.md` says how to read the table.
@NullMarked
package dev.verdigris.bench.comparison;

import org.jspecify.annotations.NullMarked;
