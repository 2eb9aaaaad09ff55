/// A deterministic cluster simulator. It runs production nodes and stores on simulated hosts and a
/// simulated network, in virtual time, and one seed determines the entire run. Start with
/// `Fleet`, then `SimProcess.perform`. The tests add `SimCluster`, which checks correctness.
///
/// Each simulation runs on one thread and shares no state with others. The approach follows
/// FoundationDB and TigerBeetle; see `docs/internals/simulator.md`.
@NullMarked
package dev.verdigris.sim;

import org.jspecify.annotations.NullMarked;
