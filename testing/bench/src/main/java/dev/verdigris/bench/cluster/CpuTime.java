package dev.verdigris.bench.cluster;

import dev.verdigris.bench.harness.Measurement;
import java.time.Duration;
import java.util.List;

/// Cumulative CPU time.
///
/// @param nodes the total for all nodes
/// @param bench the time of this process, which writes and polls; on a small machine it competes
///     with the nodes
record CpuTime(Duration nodes, Duration bench) {
  static CpuTime by(Fleet fleet) {
    return new CpuTime(
        fleet.cpu(), ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO));
  }

  /// Returns the CPU time per transaction since `before`.
  List<Measurement> since(CpuTime before, int transactions) {
    return List.of(
        perTransaction("CPU of all nodes per transaction", nodes.minus(before.nodes), transactions),
        perTransaction(
            "CPU of the bench per transaction", bench.minus(before.bench), transactions));
  }

  private static Measurement perTransaction(String label, Duration cpuTime, int transactions) {
    return Measurement.of(label, cpuTime.toNanos() / 1e3 / transactions, "us");
  }
}
