package dev.verdigris.bench.postgres;

import dev.verdigris.bench.cluster.TransactionClient;
import dev.verdigris.bench.harness.Rounds;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.bench.postgres.Pgbench.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs `pgbench` alternately against a node and PostgreSQL for a few seconds each, and runs the
/// same writes through the node's HTTP API.
public final class PostgresBench {
  /// One row of the report, with the transactions per second of each round.
  ///
  /// @param other the name of what the node's PostgreSQL interface is compared with
  private record ResultRow(
      String workload, String other, List<Double> verdigris, List<Double> otherValues) {}

  private final Pgbench pgbench;
  private final Duration duration;
  private final int rounds;
  private final Consumer<String> progress;

  private PostgresBench(Pgbench pgbench, Duration duration, int rounds, Consumer<String> progress) {
    this.pgbench = pgbench;
    this.duration = duration;
    this.rounds = rounds;
    this.progress = progress;
  }

  /// Runs the benchmark.
  ///
  /// @param dialect the node's `api.pg.dialect`
  /// @param duration the duration of each run
  /// @return the results as a table
  public static String run(String dialect, Duration duration, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (TempDirectory tempDirectory = TempDirectory.create()) {
      var pgbench = new Pgbench(PostgresBinaries.find(), tempDirectory.directory());
      return new PostgresBench(pgbench, duration, rounds, progress).run(dialect);
    }
  }

  private String run(String dialect) throws IOException, InterruptedException {
    Path verdigris = Files.createDirectory(pgbench.directory().resolve("verdigris"));
    try (VerdigrisNode node = VerdigrisNode.startWithDialect(verdigris, Pgbench.TABLE, dialect);
        Server peer = RealPostgres.start(pgbench.programs())) {
      pgbench.execute(peer, Pgbench.TABLE);
      pgbench.fill(node);
      pgbench.fill(peer);
      var lines = new ArrayList<ResultRow>();
      String name = peer.name().replaceAll(" \\(.*", "");
      for (int clients : Pgbench.CLIENTS) {
        for (Workload workload : Workload.values()) {
          lines.add(
              compare(
                  workload.label(clients),
                  name,
                  () -> rate(node, workload, clients),
                  () -> rate(peer, workload, clients)));
        }
        lines.add(
            compare(
                Workload.UPDATES.label(clients),
                "Verdigris HTTP API",
                () -> rate(node, Workload.UPDATES, clients),
                () -> httpRate(node, clients)));
      }
      return table(dialect, lines);
    }
  }

  private interface Measured {
    double rate() throws IOException, InterruptedException;
  }

  /// Runs one warm-up round followed by the measured rounds.
  private ResultRow compare(String workload, String other, Measured verdigris, Measured otherValues)
      throws IOException, InterruptedException {
    var line = new ResultRow(workload, other, new ArrayList<>(), new ArrayList<>());
    for (int round = 0; round <= rounds; round++) {
      double verdigrisRate = verdigris.rate();
      double otherRate = otherValues.rate();
      progress.accept(
          "%s: %.0f per second, %s %.0f".formatted(workload, verdigrisRate, other, otherRate));
      if (round > 0) {
        line.verdigris().add(verdigrisRate);
        line.otherValues().add(otherRate);
      }
    }
    return line;
  }

  private double rate(Server server, Workload workload, int clients)
      throws IOException, InterruptedException {
    return pgbench.run(server, workload, clients, duration).rate();
  }

  private double httpRate(VerdigrisNode node, int clients) throws InterruptedException {
    try (var api = new TransactionClient("")) {
      return new HttpWrites(api, node.api(), Pgbench.ROWS).rate(clients, duration);
    }
  }

  private static String table(String dialect, List<ResultRow> lines) {
    var table =
        new StringBuilder(
            "transactions per second, medians%n%-42s %8s %8s  %-18s %6s%n"
                .formatted(dialect + " dialect", "a node", "", "compared with", "ratio"));
    for (ResultRow line : lines) {
      table.append(
          "%-42s %8.0f %8.0f  %-18s %6.2f%n"
              .formatted(
                  line.workload(),
                  Rounds.median(line.verdigris()),
                  Rounds.median(line.otherValues()),
                  line.other(),
                  Rounds.median(Rounds.ratios(line.verdigris(), line.otherValues()))));
    }
    return table.toString();
  }
}
