/// What the benchmarks share: server processes and their resource usage, statistics and reports.
/// Start with `Scenario` for a benchmark that needs no report of its own, and with `ProductSandbox`
/// for one that starts programs. The package starts no threads.
@NullMarked
package dev.verdigris.bench.harness;

import org.jspecify.annotations.NullMarked;
