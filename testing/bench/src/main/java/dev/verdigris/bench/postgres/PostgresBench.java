package dev.verdigris.bench.postgres;

import dev.verdigris.bench.cluster.TransactionClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs `pgbench` alternately against a node and PostgreSQL for a few seconds each, and runs the
/// same writes through the node's HTTP API.
public final class PostgresBench {
  private static final int ROWS = 100_000;
  private static final String TABLE =
      "CREATE TABLE accounts(" + "id BIGINT PRIMARY KEY NOT NULL, balance BIGINT, filler TEXT)";
  private static final String FILL =
      "INSERT INTO accounts SELECT value, 0, '"
          + "x".repeat(80)
          + "' FROM generate_series(1, "
          + ROWS
          + ") AS series(value)";

  private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+)");

  /// The statement that the clients repeat.
  private enum Workload {
    READ("SELECT balance FROM accounts WHERE id = :id;"),
    WRITE("UPDATE accounts SET balance = balance + 1 WHERE id = :id;");

    private final String script;

    Workload(String statement) {
      script = "\\set id random(1, " + ROWS + ")\n" + statement + "\n";
    }
  }

  /// One row of the report, with the transactions per second of each round.
  ///
  /// @param other the name of what the node's PostgreSQL interface is compared with
  private record ResultRow(
      String workload, String other, List<Double> verdigris, List<Double> otherValues) {
    /// Returns the median of the per-round ratios, because the machine's speed varies between
    /// rounds.
    double ratio() {
      var ratios = new ArrayList<Double>();
      for (int i = 0; i < verdigris.size(); i++) {
        ratios.add(verdigris.get(i) / otherValues.get(i));
      }
      return median(ratios);
    }

    static double median(List<Double> values) {
      return values.stream().sorted().toList().get(values.size() / 2);
    }
  }

  private final PostgresBinaries programs;
  private final Path directory;
  private final Duration duration;
  private final int rounds;
  private final Consumer<String> progress;

  private PostgresBench(
      PostgresBinaries programs,
      Path directory,
      Duration duration,
      int rounds,
      Consumer<String> progress) {
    this.programs = programs;
    this.directory = directory;
    this.duration = duration;
    this.rounds = rounds;
    this.progress = progress;
  }

  /// Runs the benchmark.
  ///
  /// @param duration the duration of each run
  /// @return the results as a table
  public static String run(Duration duration, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (TempDirectory tempDirectory = TempDirectory.create()) {
      return new PostgresBench(
              PostgresBinaries.find(), tempDirectory.directory(), duration, rounds, progress)
          .run();
    }
  }

  private String run() throws IOException, InterruptedException {
    for (Workload workload : Workload.values()) {
      Files.writeString(script(workload), workload.script);
    }
    Path verdigris = Files.createDirectory(directory.resolve("verdigris"));
    try (VerdigrisNode node = VerdigrisNode.start(verdigris, TABLE, List.of());
        Server peer = RealPostgres.start(programs)) {
      psql(peer, TABLE);
      for (Server server : List.of(node, peer)) {
        psql(server, FILL);
      }
      var lines = new ArrayList<ResultRow>();
      String name = peer.name().replaceAll(" \\(.*", "");
      for (int clients : List.of(1, 8)) {
        String at = ", " + clients + (clients == 1 ? " client" : " clients");
        lines.add(
            compare(
                "single-row reads" + at,
                name,
                () -> rate(node, Workload.READ, clients),
                () -> rate(peer, Workload.READ, clients)));
        lines.add(
            compare(
                "single-row updates" + at,
                name,
                () -> rate(node, Workload.WRITE, clients),
                () -> rate(peer, Workload.WRITE, clients)));
        lines.add(
            compare(
                "single-row updates" + at,
                "Verdigris HTTP API",
                () -> rate(node, Workload.WRITE, clients),
                () -> httpRate(node, clients)));
      }
      return table(lines);
    }
  }

  private Path script(Workload workload) {
    return directory.resolve(workload.name().toLowerCase(Locale.ROOT) + ".sql");
  }

  private void psql(Server server, String sql) throws IOException, InterruptedException {
    programs.run(
        "psql",
        "-h",
        Server.HOST,
        "-p",
        String.valueOf(server.port()),
        "-U",
        "bench",
        "-q",
        "-v",
        "ON_ERROR_STOP=1",
        "-c",
        sql,
        server.database());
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
    String printed =
        programs.run(
            "pgbench",
            "-h",
            Server.HOST,
            "-p",
            String.valueOf(server.port()),
            "-U",
            "bench",
            "-n",
            "-M",
            "prepared",
            "-f",
            script(workload).toString(),
            "-c",
            String.valueOf(clients),
            "-T",
            String.valueOf(duration.toSeconds()),
            server.database());
    Matcher rate = RATE.matcher(printed);
    if (!rate.find()) {
      throw new IllegalStateException("pgbench printed no tps value:\n" + printed);
    }
    return Double.parseDouble(rate.group(1));
  }

  private double httpRate(VerdigrisNode node, int clients) throws InterruptedException {
    try (var api = new TransactionClient("")) {
      return new HttpWrites(api, node.api(), ROWS).rate(clients, duration);
    }
  }

  private static String table(List<ResultRow> lines) {
    var table =
        new StringBuilder(
            "transactions per second, medians%n%-42s %8s %8s  %-18s %6s%n"
                .formatted("", "a node", "", "compared with", "ratio"));
    for (ResultRow line : lines) {
      table.append(
          "%-42s %8.0f %8.0f  %-18s %6.2f%n"
              .formatted(
                  line.workload(),
                  ResultRow.median(line.verdigris()),
                  ResultRow.median(line.otherValues()),
                  line.other(),
                  line.ratio()));
    }
    return table.toString();
  }
}
