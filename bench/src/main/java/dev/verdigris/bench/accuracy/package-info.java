/// The accuracy benchmark: how long DNS answers are wrong under faults. Start with `AccuracyBench`,
/// then `Fault`. `FleetBench` runs one larger cluster instead. `Isolation` confines the run and cleans
/// up after it.
///
/// One thread per testbed injects the faults. The threads of `Sampler` only read the volatile state
/// of `Testbed` and `Host`, except that a response marks a starting agent as running. Each host has
/// a thread that renews its TTL check, and may have one for its `Worker`.
@NullMarked
package dev.verdigris.bench.accuracy;

import org.jspecify.annotations.NullMarked;
