/// The simulator's correctness checks and the independent reference model that they compare nodes
/// with. Start with `ModelReplica.merge`, then `ReplicaCheck`. Everything runs on the simulation's
/// thread.
///
/// Source: Yu, Rostad, A low-cost set CRDT based on causal lengths, PaPoC 2020.
@NullMarked
package dev.verdigris.sim.check;

import org.jspecify.annotations.NullMarked;
