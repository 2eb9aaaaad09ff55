package dev.verdigris.bench;

import dev.verdigris.bench.crowd.CrowdTestbed;
import dev.verdigris.bench.discovery.DiscoveryBench;
import dev.verdigris.bench.discovery.Products;
import dev.verdigris.bench.receiver.Load;
import dev.verdigris.bench.receiver.SettledBench;
import dev.verdigris.bench.receiver.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `settled` subcommand, which measures what a host pays for a node that has run for a while.
@Command(
    name = "settled",
    description =
        "Keep nodes under steady loads until they have settled, beside Consul, Corrosion and plain"
            + " SQLite. Measure their CPU time, memory and disk writes every minute. Needs Linux,"
            + " with IPv6 on loopback.")
final class SettledCommand extends ReportCommand {
  private static final int REAL_MEMBERS = 3;

  @Option(
      names = "--loads",
      paramLabel = "LOAD",
      split = ",",
      defaultValue = "rows=200,rows=20,idle",
      description = "The changes per second, each in its own cluster (default: ${DEFAULT-VALUE}).")
  private List<String> loads = List.of();

  @Option(
      names = "--members",
      paramLabel = "N",
      description =
          "The size of a cluster under load (default: ${DEFAULT-VALUE}). Above 3, the other members"
              + " run in this process, and no other product is measured.")
  private int members = REAL_MEMBERS;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "The time in which a node settles (default: ${DEFAULT-VALUE}).")
  private int minutes = 45;

  @Option(
      names = "--corrosion",
      paramLabel = "FILE",
      description = "Also measure this executable of Corrosion.")
  private @Nullable Path corrosion;

  @Option(
      names = "--consul",
      paramLabel = "FILE",
      description = "Consul's executable (default: version 1.7.3, installed with micromamba).")
  private @Nullable Path consul;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(minutes >= 0 && minutes <= 10_000, "--minutes must be from 0 to 10000");
    require(members >= REAL_MEMBERS && members <= 4_000, "--members must be from 3 to 4000");
    List<Load> parsed = validated(() -> loads.stream().map(Load::parse).toList());
    require(parsed.stream().allMatch(load -> load.queries() == 0), "--loads cannot have queries");

    // Verdigris starts first, so that few other processes compete with its first minute.
    var subjects = new ArrayList<Subject>();
    parsed.forEach(load -> subjects.add(verdigris(load)));
    for (Load load : parsed) {
      subjects.addAll(peers(load));
    }
    return deliver(new SettledBench(Duration.ofMinutes(1), minutes, this::progress).run(subjects));
  }

  private Subject verdigris(Load load) {
    return isIdleAgent(load)
        ? Subject.idle(
            "Verdigris", (sandbox, size) -> Products.startVerdigris(sandbox, "idle", size))
        : Subject.verdigris(members, load, CrowdTestbed::start);
  }

  private List<Subject> peers(Load load) throws IOException, InterruptedException {
    if (isIdleAgent(load)) {
      Path program =
          consul == null ? DiscoveryBench.installConsul(this::progress) : executable(consul);
      return List.of(
          Subject.idle("Consul", (sandbox, size) -> Products.startConsul(sandbox, program, size)));
    }
    if (members != REAL_MEMBERS || load.needsDiscovery()) {
      return List.of();
    }
    return corrosion == null
        ? List.of(Subject.plainSqlite(load))
        : List.of(Subject.corrosion(executable(corrosion), load), Subject.plainSqlite(load));
  }

  private boolean isIdleAgent(Load load) {
    return members == REAL_MEMBERS && load.equals(Load.IDLE);
  }
}
