package dev.verdigris.sim;

import java.time.Duration;

/// Models hosts that share the cores of one machine, as those of a benchmark do. Only the work that
/// comes in bursts counts. It pauses its host, and for longer if more hosts are busy than there are cores.
final class SharedCores {
  // Each cost is the machine's CPU time in a burst, per operation. It includes the kernel, the
  // hosts' other work, and the JIT compilers, because this code has rarely run before.

  /// From a run with 12 hosts.
  static final Duration PORT_TEST = Duration.ofMillis(1);

  /// For each end of a connection. When a partition of 6 and 7 hosts ended, their 84 connections kept
  /// two cores busy for 2 s.
  static final Duration HANDSHAKE = Duration.ofMillis(24);

  private final DiscoveryCluster cluster;
  private final int cores;

  SharedCores(DiscoveryCluster cluster, int cores) {
    this.cluster = cluster;
    this.cores = cores;
  }

  void spend(DiscoveryHost host, Duration cpuTime) {
    long now = cluster.now();
    long busy =
        cluster.hosts.stream()
            .filter(each -> each == host || each.machine.pausedUntilNanos > now)
            .count();
    long elapsed = cpuTime.toNanos() * Math.max(busy, cores) / cores;
    host.machine.pausedUntilNanos = Math.max(host.machine.pausedUntilNanos, now) + elapsed;
  }
}
