/// Simulations that judge which rows survive, and not only whether nodes agree. Start with
/// `SequentialWritesSimulationTest`. Each run is confined to one thread.
@NullMarked
package dev.verdigris.sim.constraints;

import org.jspecify.annotations.NullMarked;
