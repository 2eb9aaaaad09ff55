/// A simulation of constraint actions in which changes arrive in any order. Start with
/// `ConcurrentWritesSimulationTest`. Each run is confined to one thread.
@NullMarked
package dev.verdigris.sim.constraints;

import org.jspecify.annotations.NullMarked;
