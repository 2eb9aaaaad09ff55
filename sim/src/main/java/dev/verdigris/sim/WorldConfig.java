package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.sim.network.LatencyModel;
import dev.verdigris.statemachine.ProtocolConfig;

/// The configuration of a [World], apart from its seed.
///
/// @param encoded whether every message is encoded and decoded in transit
/// @param fullChecks whether to track every send of every chunk, which costs memory, and to compare
///     rows with the model, which requires databases
record WorldConfig(
    LatencyModel latencyModel,
    ProtocolConfig nodes,
    ServiceTimes times,
    StoreFactory stores,
    boolean encoded,
    boolean fullChecks,
    SimObserver observer,
    BugInjection bugInjection) {
  /// Creates the store of a host.
  @FunctionalInterface
  interface StoreFactory {
    HostStore of(int host, ActorId actor);
  }
}
