package dev.verdigris.bench;

import dev.verdigris.bench.crowd.NodeWithHostsView;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.routing.Fleet;
import dev.verdigris.bench.routing.RoutingBench;
import dev.verdigris.bench.routing.RoutingReport;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `routing` subcommand, which measures the live queries of a proxy.
@Command(
    name = "routing",
    description =
        "Measure how long a proxy waits for a large routing table, and for its changes when hosts"
            + " fail, beside other builds. Needs Linux.")
final class RoutingCommand extends ReportCommand {
  @Option(
      names = "--hosts",
      paramLabel = "N",
      description = "The number of hosts (default: ${DEFAULT-VALUE}).")
  private int hosts = 800;

  @Option(
      names = "--machines",
      paramLabel = "N",
      description = "The number of machines, a multiple of --hosts (default: ${DEFAULT-VALUE}).")
  private int machines = 200_000;

  @Mixin private OtherBuilds others;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "The number of rounds with the column hosts.up (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Option(
      names = "--no-view",
      description = "Leave out the round with verdigris_hosts, whose hosts run in this process.")
  private boolean skipsView;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(rounds > 0, "--rounds must be at least 1");
    Fleet fleet = validated(() -> new Fleet(hosts, machines));
    var programs = new LinkedHashMap<String, List<String>>();
    programs.put("Verdigris", Programs.verdigris());
    if (others.corrosion != null) {
      programs.put("Corrosion", List.of(executable(others.corrosion).toString()));
    }
    others.launchers.forEach((name, launcher) -> {
      require(
          !programs.containsKey(name) && !name.equals(RoutingReport.WITH_VIEW),
          "--build needs a name that no other product has");
      programs.put(name, List.of(executable(launcher).toString()));
    });
    return deliver(
        new RoutingBench(
                programs,
                fleet,
                rounds,
                skipsView ? null : NodeWithHostsView::start,
                this::progress)
            .run());
  }
}
