/// Measures the overhead of replication by running each benchmark on plain tables and on replicated
/// tables. Start with `EngineBench.run`, then `Benchmark` and any of its implementations.
///
/// Benchmarks run on one thread and, unless they state otherwise, measure that thread's CPU time.
/// The tables and mixes come from Corrosion's `corro-agent/benches/process_changes.rs`.
@NullMarked
package dev.verdigris.bench.engine;

import org.jspecify.annotations.NullMarked;
