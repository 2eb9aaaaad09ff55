/// The checks that every simulation runs on its thread. Start with `InvariantChecker`. The tests
/// add an independent reference model, `ModelReplica`, with which `ReplicaCheck` compares nodes.
@NullMarked
package dev.verdigris.sim.check;

import org.jspecify.annotations.NullMarked;
