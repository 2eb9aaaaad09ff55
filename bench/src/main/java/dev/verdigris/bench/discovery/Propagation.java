package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/// Measures the latency of frequent status changes, during and after JIT warm-up.
record Propagation(Cluster cluster, StatusChanger changer) {
  /// The time in which the blocking query arrives and the cluster becomes idle.
  private static final Duration PAUSE = Duration.ofMillis(10);

  /// The JIT compiler has done most of its work after about 20,000 changes. They need the same pause,
  /// because a node that exceeds 100 changes per second announces them with other code.
  private static final Duration JIT_WARM_UP = Duration.ofMinutes(4);

  private record Sample(Latencies latencies, double cpuMillis) {}

  static List<Row> compare(DiscoverySettings settings, Cluster verdigris, Cluster consul)
      throws IOException, InterruptedException {
    try (var subject = new StatusChanger(verdigris);
        var baseline = new StatusChanger(consul)) {
      return compare(
          settings, new Propagation(verdigris, subject), new Propagation(consul, baseline));
    }
  }

  private static List<Row> compare(
      DiscoverySettings settings, Propagation subject, Propagation baseline)
      throws IOException, InterruptedException {
    subject.run(settings.warmUp().multipliedBy(3));
    baseline.run(settings.warmUp());
    Turns<Sample> compiling = measure(settings, subject, baseline);
    subject.run(settings.scaled(JIT_WARM_UP));
    Turns<Sample> warm = measure(settings, subject, baseline);
    return List.of(
        warm.row(
            "Warm status change to watcher, p99, ms",
            sample -> sample.latencies().millis(0.99),
            Row.Target.ratioAtMost(0.5)),
        warm.row("  p50, ms", sample -> sample.latencies().millis(0.5), null),
        warm.row("  CPU of all nodes each, ms", Sample::cpuMillis, null),
        compiling.row("  p99 during JIT warm-up, ms", each -> each.latencies().millis(0.99), null),
        compiling.row("  p50 during JIT warm-up, ms", each -> each.latencies().millis(0.5), null));
  }

  private static Turns<Sample> measure(
      DiscoverySettings settings, Propagation subject, Propagation baseline)
      throws IOException, InterruptedException {
    return Turns.measure(
        settings,
        window -> subject.run(window.multipliedBy(2)),
        window -> baseline.run(window.multipliedBy(2)));
  }

  private Sample run(Duration duration) throws IOException, InterruptedException {
    LongStream.Builder nanos = LongStream.builder();
    double cpu = cluster.cpuSeconds();
    long end = System.nanoTime() + duration.toNanos();
    do {
      nanos.add(changer.change(PAUSE));
    } while (System.nanoTime() - end < 0);
    var latencies = new Latencies(nanos.build().toArray());
    return new Sample(latencies, (cluster.cpuSeconds() - cpu) * 1e3 / latencies.count());
  }
}
