package dev.verdigris.sim;

import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.model.ActorId;
import dev.verdigris.sim.network.LatencyModel;
import dev.verdigris.statemachine.ProtocolConfig;

/// The configuration of a [World], apart from its seed.
record WorldConfig(
    LatencyModel latencyModel,
    ProtocolConfig nodes,
    ServiceTimes times,
    StoreFactory stores,
    SimObserver observer,
    BugInjection bugInjection,
    KeyComparison.Limits keyComparison) {
  WorldConfig(
      LatencyModel latencyModel,
      ProtocolConfig nodes,
      ServiceTimes times,
      StoreFactory stores,
      SimObserver observer,
      BugInjection bugInjection) {
    this(latencyModel, nodes, times, stores, observer, bugInjection, KeyComparison.Limits.DEFAULT);
  }

  /// Creates the store of a host.
  @FunctionalInterface
  interface StoreFactory {
    HostStore of(int host, ActorId actor);
  }
}
