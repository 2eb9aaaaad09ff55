package dev.verdigris.bench;

import dev.verdigris.bench.crowd.CrowdBench;
import dev.verdigris.bench.crowd.CrowdSettings;
import dev.verdigris.bench.crowd.Phase;
import dev.verdigris.bench.harness.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `crowd` subcommand, which measures what a large cluster costs one real agent.
@Command(
    name = "crowd",
    description =
        "Measure the connections, CPU time, memory and false verdicts of one real agent among"
            + " thousands of members that run in this process. Needs Linux.")
final class CrowdCommand extends ReportCommand {
  @Option(
      names = "--members",
      paramLabel = "N",
      split = ",",
      description = "The numbers of other members (default: 4,800,2400).")
  private @Nullable List<Integer> sizes;

  @Option(
      names = "--phases",
      paramLabel = "PHASE",
      split = ",",
      description = "The phases, of ${COMPLETION-CANDIDATES} (default: all). MEET always runs.")
  private @Nullable Set<Phase> phases;

  @Option(
      names = "--search-seconds",
      paramLabel = "N",
      description =
          "How long the agent may look for members before it is sent the whole list (default:"
              + " ${DEFAULT-VALUE}).")
  private int searchSeconds = 15;

  @Option(
      names = "--rest-seconds",
      paramLabel = "N",
      description = "The pause after the agent has met the cluster (default: ${DEFAULT-VALUE}).")
  private int restSeconds = 40;

  @Option(
      names = "--idle-seconds",
      paramLabel = "N",
      description = "How long the idle agent is measured (default: ${DEFAULT-VALUE}).")
  private int idleSeconds = 30;

  @Option(
      names = "--load-seconds",
      paramLabel = "N",
      description = "How long the agent is measured under load (default: ${DEFAULT-VALUE}).")
  private int loadSeconds = 30;

  @Option(
      names = "--partition-seconds",
      paramLabel = "N",
      description = "How long the partition lasts (default: ${DEFAULT-VALUE}).")
  private int partitionSeconds = 10;

  @Option(
      names = "--recovery-seconds",
      paramLabel = "N",
      description =
          "How long the agent is measured after its restart and after the partition (default:"
              + " ${DEFAULT-VALUE}).")
  private int recoverySeconds = 15;

  @Option(
      names = "--writes",
      paramLabel = "N",
      description = "The writes per second under load (default: ${DEFAULT-VALUE}).")
  private int writes = 200;

  @Option(
      names = "--status-changes",
      paramLabel = "N",
      description = "The status changes per second under load (default: ${DEFAULT-VALUE}).")
  private int statusChanges = 20;

  @Option(
      names = "--memory-limit",
      paramLabel = "MIB",
      description = "The agent's memory limit, or 0 for none (default: ${DEFAULT-VALUE}).")
  private int memoryLimitMib = 256;

  @Option(
      names = "--verdigris",
      paramLabel = "FILE",
      description = "The launcher of the Verdigris to measure (default: this build's).")
  private @Nullable Path verdigris;

  @Option(
      names = "--baseline",
      paramLabel = "FILE",
      description =
          "The launcher of a second Verdigris, such as the previous release. Its idle cost is"
              + " measured at the first size, at the same time.")
  private @Nullable Path baseline;

  @Override
  public Integer call() throws IOException {
    var bench =
        new CrowdBench(
            validated(this::settings), OUTPUT_DIRECTORY.resolve("crowd-logs"), this::progress);
    return deliver(
        bench.run(
            verdigris == null ? Programs.verdigris() : List.of(verdigris.toString()),
            baseline == null ? null : List.of(baseline.toString())));
  }

  private CrowdSettings settings() {
    return new CrowdSettings(
        sizes == null ? List.of(4, 800, 2_400) : sizes,
        phases == null ? Set.of(Phase.values()) : phases,
        new CrowdSettings.Durations(
            Duration.ofSeconds(searchSeconds),
            Duration.ofSeconds(restSeconds),
            Duration.ofSeconds(idleSeconds),
            Duration.ofSeconds(loadSeconds),
            Duration.ofSeconds(partitionSeconds),
            Duration.ofSeconds(recoverySeconds)),
        writes,
        statusChanges,
        memoryLimitMib);
  }
}
