package dev.verdigris.bench;

import dev.verdigris.bench.discovery.DiscoveryBench;
import dev.verdigris.bench.discovery.DiscoverySettings;
import dev.verdigris.bench.discovery.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `discovery` subcommand, which compares service discovery with Consul's.
@Command(
    name = "discovery",
    description =
        "Run Verdigris and Consul in turns: DNS and HTTP lookups, status changes, node failure and"
            + " health checks. Also measure Verdigris with many watchers and a large catalog.")
final class DiscoveryCommand extends ReportCommand {
  @Option(
      names = "--only",
      paramLabel = "NAME",
      split = ",",
      description = "Run only these workloads; --list prints the names.")
  private List<String> only = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of measured rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--scale",
      paramLabel = "FACTOR",
      defaultValue = "1",
      description =
          "Scale factor for durations, instances, watchers and checks, from 0.01 to 1. The targets"
              + " apply at 1, the default.")
  private double scale;

  @Option(
      names = "--instances",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Number of instances in the large catalog (default: ${DEFAULT-VALUE}).")
  private int instances;

  @Option(
      names = "--consul",
      paramLabel = "FILE",
      description = "Consul's executable (default: version 1.7.3, installed with micromamba).")
  private @Nullable Path consul;

  @Option(names = "--list", description = "List the workloads and exit.")
  private boolean list;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (list) {
      return list(Stream.of(Workload.values()).map(Workload::label).toList());
    }
    return deliver(DiscoveryBench.run(validated(this::settings), this::progress));
  }

  private DiscoverySettings settings() {
    Set<Workload> workloads =
        only.isEmpty()
            ? EnumSet.allOf(Workload.class)
            : only.stream().map(Workload::parse).collect(Collectors.toSet());
    return new DiscoverySettings(workloads, rounds, scale, instances, consul);
  }
}
