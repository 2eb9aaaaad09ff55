package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Compares the lookups and status changes of this build with those of another, on three nodes each.
public final class BuildComparison {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int CHANGES_PER_ROUND = 30;
  private static final Service SERVICE = new Service("resolved", 0, 3);

  private BuildComparison() {}

  /// @param baseline the command line that runs the other `verdigris`
  public static List<Row> run(List<String> baseline, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    var settings = new DiscoverySettings(Set.of(), rounds, 1, 1_000, null);
    try (var sandbox = new ProductSandbox(progress)) {
      Runtime.getRuntime().addShutdownHook(new Thread(sandbox::close));
      Cluster subject = Products.startVerdigris(sandbox, "node", 3);
      Cluster other = Products.startBuild(sandbox, baseline, "baseline", 3, 3, "");
      Row changes;
      try (var first = new StatusChanger(subject);
          var second = new StatusChanger(other)) {
        changes =
            Turns.afterWarmUp(settings, _ -> change(first), _ -> change(second))
                .row(
                    "status change to a watcher, p50, ms",
                    each -> each.millis(0.5),
                    Row.Target.NO_HIGHER);
      }
      Lookups first = lookups(subject);
      Lookups second = lookups(other);
      return List.of(
          changes,
          Turns.afterWarmUp(settings, first::dns, second::dns)
              .row("DNS queries, /s", Lookups.Sample::perSecond, Row.Target.NO_LOWER),
          Turns.afterWarmUp(settings, first::http, second::http)
              .row("HTTP lookups, /s", Lookups.Sample::perSecond, Row.Target.NO_LOWER));
    }
  }

  private static Latencies change(StatusChanger changer) throws IOException, InterruptedException {
    var nanos = new long[CHANGES_PER_ROUND];
    for (int i = 0; i < nanos.length; i++) {
      nanos[i] = changer.change(PAUSE);
    }
    return new Latencies(nanos);
  }

  private static Lookups lookups(Cluster cluster) throws IOException, InterruptedException {
    SERVICE.registerWith(cluster);
    return new Lookups(cluster.agents().getFirst(), List.of(SERVICE));
  }
}
