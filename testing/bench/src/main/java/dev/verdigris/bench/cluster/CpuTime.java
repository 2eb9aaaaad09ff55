package dev.verdigris.bench.cluster;

import dev.verdigris.bench.scenario.Figure;
import java.time.Duration;
import java.util.List;

/// CPU time so far.
///
/// @param nodes of all nodes together
/// @param bench of this process, which writes and looks: what the nodes of a small machine lack
record CpuTime(Duration nodes, Duration bench) {
  static CpuTime by(Fleet fleet) {
    return new CpuTime(
        fleet.cpu(), ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO));
  }

  /// What each of `transactions` took since `before`.
  List<Figure> since(CpuTime before, int transactions) {
    return List.of(
        each("CPU of all nodes per transaction", nodes.minus(before.nodes), transactions),
        each("CPU of the bench per transaction", bench.minus(before.bench), transactions));
  }

  private static Figure each(String what, Duration spent, int transactions) {
    return Figure.of(what, spent.toNanos() / 1e3 / transactions, "us");
  }
}
