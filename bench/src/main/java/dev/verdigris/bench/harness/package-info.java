/// What the benchmarks share: server processes and their resource usage, statistics and reports.
/// Start with `ProductSandbox`, which starts programs. The package starts no threads.
@NullMarked
package dev.verdigris.bench.harness;

import org.jspecify.annotations.NullMarked;
