/// The command `build/simulate`, which runs the seeded tests of the engine and the simulator with new
/// seeds. Start at [dev.verdigris.sim.seeds.SimulateCommand].
///
/// One test runs at a time, each on its own platform thread.
@NullMarked
package dev.verdigris.sim.seeds;

import org.jspecify.annotations.NullMarked;
