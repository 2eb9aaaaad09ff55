package dev.verdigris.sim;

import java.time.Duration;

/// Models hosts that share the cores of one machine, as those of a benchmark do. Only the work that
/// comes in bursts counts. It pauses its host, and for longer if more hosts are busy than there are cores.
final class SharedCores {
  // The machine's CPU time in the bursts of a run with 12 hosts, per operation. It includes the
  // kernel and the JIT compilers, because this code has rarely run before.
  static final Duration PORT_TEST = Duration.ofMillis(1);

  /// For each end of a connection.
  static final Duration HANDSHAKE = Duration.ofMillis(16);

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
