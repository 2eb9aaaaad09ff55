package dev.verdigris.bench;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.bench.live.LiveBench;
import java.util.List;
import picocli.CommandLine.Command;

/// The `live` subcommand, which benchmarks live queries.
@Command(
    name = "live",
    description =
        "Measure live queries in one process: commit-to-event latency with 1,000 distinct queries"
            + " and with 10,000 queries of one template, and the cost of idle queries.")
final class LiveCommand extends ScenarioCommand {
  @Override
  List<Scenario> scenarios(Scale scale) {
    return LiveBench.scenarios(scale);
  }
}
