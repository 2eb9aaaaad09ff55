package dev.verdigris.bench.postgres;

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

/// Runs `pgbench` alternately against a node and PostgreSQL for a few seconds each.
public final class PostgresBench {
  /// One row of the report, with the transactions per second of each round.
  private record ResultRow(String workload, List<Double> verdigris, List<Double> postgres) {}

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
        RealPostgres peer = RealPostgres.start(pgbench.programs())) {
      pgbench.execute(peer, Pgbench.TABLE);
      pgbench.fill(node);
      pgbench.fill(peer);
      var lines = new ArrayList<ResultRow>();
      for (int clients : Pgbench.CLIENTS) {
        for (Workload workload : Workload.values()) {
          lines.add(compare(workload, clients, node, peer));
        }
      }
      return table(dialect, peer.name().replaceAll(" \\(.*", ""), lines);
    }
  }

  /// Runs one warm-up round followed by the measured rounds.
  private ResultRow compare(Workload workload, int clients, Server node, Server peer)
      throws IOException, InterruptedException {
    var line = new ResultRow(workload.label(clients), new ArrayList<>(), new ArrayList<>());
    for (int round = 0; round <= rounds; round++) {
      double nodeRate = pgbench.run(node, workload, clients, duration).rate();
      double peerRate = pgbench.run(peer, workload, clients, duration).rate();
      progress.accept(
          "%s: %.0f per second, PostgreSQL %.0f".formatted(line.workload(), nodeRate, peerRate));
      if (round > 0) {
        line.verdigris().add(nodeRate);
        line.postgres().add(peerRate);
      }
    }
    return line;
  }

  private static String table(String dialect, String peer, List<ResultRow> lines) {
    var table =
        new StringBuilder(
            "transactions per second, medians%n%-42s %8s %18s %6s%n"
                .formatted(dialect + " dialect", "a node", peer, "ratio"));
    for (ResultRow line : lines) {
      table.append(
          "%-42s %8.0f %18.0f %6.2f%n"
              .formatted(
                  line.workload(),
                  Rounds.median(line.verdigris()),
                  Rounds.median(line.postgres()),
                  Rounds.median(Rounds.ratios(line.verdigris(), line.postgres()))));
    }
    return table.toString();
  }
}
