package dev.verdigris.bench;

import dev.verdigris.bench.crowd.CrowdTestbed;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.receiver.Contender;
import dev.verdigris.bench.receiver.Load;
import dev.verdigris.bench.receiver.ReceiverBench;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `receiver` subcommand, which measures what a host pays for the changes of others.
@Command(
    name = "receiver",
    description =
        "Measure the CPU time, disk writes and traffic of a node that only receives changes, beside"
            + " plain SQLite and other builds. Needs Linux, with IPv6 on loopback.")
final class ReceiverCommand extends ReportCommand {
  @Option(
      names = "--members",
      paramLabel = "N",
      split = ",",
      defaultValue = "3,800",
      description =
          "The cluster sizes (default: ${DEFAULT-VALUE}). Above 3, the other members run in this"
              + " process.")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--loads",
      paramLabel = "LOAD",
      split = ",",
      defaultValue =
          "idle,rows=20,rows=200,registrations=20,status=20,"
              + "rows=200+queries=10,registrations=20+queries=10,status=20+queries=10",
      description = "The changes per second, and the live queries (default: ${DEFAULT-VALUE}).")
  private List<String> loads = List.of();

  @Mixin private OtherBuilds others;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "The duration of each load (default: ${DEFAULT-VALUE}).")
  private int seconds = 20;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "The number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(seconds > 0 && rounds > 0, "--seconds and --rounds must be at least 1");
    require(
        sizes.stream().allMatch(size -> size >= 3 && size <= 4_000),
        "--members must be from 3 to 4000");
    List<Load> parsed = validated(() -> loads.stream().map(Load::parse).toList());
    var contenders = new ArrayList<Contender>();
    contenders.add(new Contender.Verdigris("Verdigris", Programs.verdigris()));
    others.launchers.forEach((name, launcher) ->
        contenders.add(new Contender.Verdigris(name, List.of(executable(launcher).toString()))));
    if (others.corrosion != null) {
      contenders.add(new Contender.Corrosion(executable(others.corrosion)));
    }
    contenders.add(new Contender.Sqlite());
    require(
        contenders.stream().map(Contender::name).distinct().count() == contenders.size(),
        "--build needs a name that no other product has");
    return deliver(
        new ReceiverBench(
                contenders,
                rounds,
                Duration.ofSeconds(seconds),
                CrowdTestbed::start,
                this::progress)
            .run(sizes, parsed));
  }
}
