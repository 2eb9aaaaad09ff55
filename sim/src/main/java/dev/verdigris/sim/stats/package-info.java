/// Statistics of a simulation run: latency, duplicates, traffic and failure detection. Start with
/// `Deliveries`, then `Distribution`. `docs/internals/simulator.md` defines the metrics. Everything
/// runs on the simulation's thread.
@NullMarked
package dev.verdigris.sim.stats;

import org.jspecify.annotations.NullMarked;
