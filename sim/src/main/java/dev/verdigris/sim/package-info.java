/// A deterministic cluster simulator. It runs production nodes and stores on simulated hosts and a
/// simulated network, in virtual time, and one seed determines the entire run. Start with
/// `SimCluster` for correctness tests or `Fleet` for measurements, then `SimProcess.perform`.
///
/// Each simulation runs on one thread and shares no state with others. The approach follows
/// FoundationDB and TigerBeetle; see `docs/internals/simulator.md`.
@NullMarked
package dev.verdigris.sim;

import org.jspecify.annotations.NullMarked;
