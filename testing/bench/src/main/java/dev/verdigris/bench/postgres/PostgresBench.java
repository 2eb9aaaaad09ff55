package dev.verdigris.bench.postgres;

import dev.verdigris.bench.cluster.Api;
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

/// Runs `pgbench` against a node and a real PostgreSQL, a few seconds each, in turns, and the same
/// writes over the node's HTTP API.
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

  /// What is asked for, again and again.
  private enum Work {
    READ("SELECT balance FROM accounts WHERE id = :id;"),
    WRITE("UPDATE accounts SET balance = balance + 1 WHERE id = :id;");

    private final String script;

    Work(String statement) {
      script = "\\set id random(1, " + ROWS + ")\n" + statement + "\n";
    }
  }

  /// One line of the table: rates of each round, in transactions a second.
  ///
  /// @param other what a node's clients of PostgreSQL are compared with
  private record Line(String work, String other, List<Double> ours, List<Double> theirs) {
    /// Of the rounds' own ratios, as the machine's speed changes from one to the next.
    double ratio() {
      var ratios = new ArrayList<Double>();
      for (int i = 0; i < ours.size(); i++) {
        ratios.add(ours.get(i) / theirs.get(i));
      }
      return median(ratios);
    }

    static double median(List<Double> values) {
      return values.stream().sorted().toList().get(values.size() / 2);
    }
  }

  private final Programs programs;
  private final Path folder;
  private final Duration turn;
  private final int rounds;
  private final Consumer<String> progress;

  private PostgresBench(
      Programs programs, Path folder, Duration turn, int rounds, Consumer<String> progress) {
    this.programs = programs;
    this.folder = folder;
    this.turn = turn;
    this.rounds = rounds;
    this.progress = progress;
  }

  /// @param turn how long each is measured at a time
  /// @return a table for people
  public static String run(Duration turn, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (Scratch scratch = Scratch.make()) {
      return new PostgresBench(Programs.find(), scratch.folder(), turn, rounds, progress).run();
    }
  }

  private String run() throws IOException, InterruptedException {
    for (Work work : Work.values()) {
      Files.writeString(script(work), work.script);
    }
    Path ours = Files.createDirectory(folder.resolve("ours"));
    try (OurNode node = OurNode.start(ours, TABLE, List.of());
        Server peer = RealPostgres.start(programs)) {
      psql(peer, TABLE);
      for (Server server : List.of(node, peer)) {
        psql(server, FILL);
      }
      var lines = new ArrayList<Line>();
      String name = peer.name().replaceAll(" \\(.*", "");
      for (int clients : List.of(1, 8)) {
        String at = " at a time, by " + clients + (clients == 1 ? " client" : " clients");
        lines.add(
            compare(
                "one row read" + at,
                name,
                () -> rate(node, Work.READ, clients),
                () -> rate(peer, Work.READ, clients)));
        lines.add(
            compare(
                "one row updated" + at,
                name,
                () -> rate(node, Work.WRITE, clients),
                () -> rate(peer, Work.WRITE, clients)));
        lines.add(
            compare(
                "one row updated" + at,
                "our HTTP API",
                () -> rate(node, Work.WRITE, clients),
                () -> httpRate(node, clients)));
      }
      return table(lines);
    }
  }

  private Path script(Work work) {
    return folder.resolve(work.name().toLowerCase(Locale.ROOT) + ".sql");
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

  /// One round more than is counted, to warm up.
  private Line compare(String work, String other, Measured ours, Measured theirs)
      throws IOException, InterruptedException {
    var line = new Line(work, other, new ArrayList<>(), new ArrayList<>());
    for (int round = 0; round <= rounds; round++) {
      double our = ours.rate();
      double their = theirs.rate();
      progress.accept("%s: %.0f a second, %s %.0f".formatted(work, our, other, their));
      if (round > 0) {
        line.ours().add(our);
        line.theirs().add(their);
      }
    }
    return line;
  }

  private double rate(Server server, Work work, int clients)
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
            script(work).toString(),
            "-c",
            String.valueOf(clients),
            "-T",
            String.valueOf(turn.toSeconds()),
            server.database());
    Matcher rate = RATE.matcher(printed);
    if (!rate.find()) {
      throw new IllegalStateException("pgbench gives no rate:\n" + printed);
    }
    return Double.parseDouble(rate.group(1));
  }

  private double httpRate(OurNode node, int clients) throws InterruptedException {
    try (var api = new Api("")) {
      return new HttpWrites(api, node.api(), ROWS).rate(clients, turn);
    }
  }

  private static String table(List<Line> lines) {
    var table =
        new StringBuilder(
            "a second, medians%n%-42s %8s %8s  %-18s %6s%n"
                .formatted("", "a node", "", "compared with", "ratio"));
    for (Line line : lines) {
      table.append(
          "%-42s %8.0f %8.0f  %-18s %6.2f%n"
              .formatted(
                  line.work(),
                  Line.median(line.ours()),
                  Line.median(line.theirs()),
                  line.other(),
                  line.ratio()));
    }
    return table.toString();
  }
}
