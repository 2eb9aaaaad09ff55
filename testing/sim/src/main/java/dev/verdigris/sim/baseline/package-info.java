/// Models of how Corrosion spreads changes, to compare with, and our own broadcast on that stage.
///
/// - Not here: whole nodes (`verdigris.sim`); Corrosion's code, of which this has none.
/// - Imports: broadcast, model, protocol, time, sim.figures, sim.network. Imported by: sim.
/// - Thread: the one that runs the simulation.
/// - Start at: `BaselineProtocol`, then `PlainPlumtree` and `OurBroadcast`.
/// - Sources: what Corrosion does in August 2026, as seen from outside; Leitão, Pereira, Rodrigues,
///   Epidemic Broadcast Trees, SRDS 2007.
@NullMarked
package dev.verdigris.sim.baseline;

import org.jspecify.annotations.NullMarked;
