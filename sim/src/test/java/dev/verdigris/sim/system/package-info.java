/// The whole-system simulation, in which each seed combines a random subset of all features and faults.
///
/// Start at [dev.verdigris.sim.system.SystemRun], which performs the steps of a
/// [dev.verdigris.sim.system.Plan]. The applications and the rules in this package reach the nodes only
/// through [dev.verdigris.sim.Endpoint], so they know no more than real clients do. A run is confined to one
/// platform thread.
@NullMarked
package dev.verdigris.sim.system;

import org.jspecify.annotations.NullMarked;
