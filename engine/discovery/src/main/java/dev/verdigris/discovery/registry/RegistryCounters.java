package dev.verdigris.discovery.registry;

import java.util.concurrent.atomic.LongAdder;

/// What the registry of this node has and has done, for metrics. Thread-safe.
public final class RegistryCounters {
  final LongAdder probes = new LongAdder();
  final LongAdder statusChanges = new LongAdder();
  volatile int services;
  volatile int checks;

  public long probes() {
    return probes.sum();
  }

  public long statusChanges() {
    return statusChanges.sum();
  }

  public int services() {
    return services;
  }

  public int checks() {
    return checks;
  }
}
