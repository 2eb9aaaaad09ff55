package dev.verdigris.bench.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the workloads with `pgbench` and prepared statements.
///
/// @param directory receives the script files
record Pgbench(PostgresBinaries programs, Path directory) {
  static final int ROWS = 100_000;
  static final String TABLE =
      "CREATE TABLE accounts(id BIGINT PRIMARY KEY NOT NULL, balance BIGINT, filler TEXT)";

  /// The numbers of concurrent clients that each workload runs with.
  static final List<Integer> CLIENTS = List.of(1, 8);

  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Pattern RESULT =
      Pattern.compile("actually processed: ([0-9]+).*?tps = ([0-9.]+)", Pattern.DOTALL);

  /// The statement that the clients repeat.
  enum Workload {
    READS("SELECT balance FROM accounts WHERE id = :id"),
    UPDATES("UPDATE accounts SET balance = balance + 1 WHERE id = :id");

    private final String statement;

    Workload(String statement) {
      this.statement = statement;
    }

    String label(int clients) {
      return "single-row %s, %d %s"
          .formatted(name().toLowerCase(Locale.ROOT), clients, clients == 1 ? "client" : "clients");
    }
  }

  /// @param rate transactions per second, without the time to connect
  record Result(long transactions, double rate) {}

  /// Waits until a server that has just started accepts connections.
  void awaitReady(Server server) throws InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (true) {
      try {
        execute(server, "SELECT 1");
        return;
      } catch (IOException notReady) {
        server.process().requireRunning();
        if (System.nanoTime() - deadline > 0) {
          throw server.process().failed("did not start: " + notReady.getMessage());
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  /// Inserts the rows into an empty [#TABLE].
  void fill(Server server) throws IOException, InterruptedException {
    execute(
        server,
        "INSERT INTO accounts SELECT value, 0, '%s' FROM generate_series(1, %d) AS series(value)"
            .formatted("x".repeat(80), ROWS));
  }

  void execute(Server server, String sql) throws IOException, InterruptedException {
    runClient("psql", server, "--quiet", "--set=ON_ERROR_STOP=1", "--command=" + sql);
  }

  Result run(Server server, Workload workload, int clients, Duration duration)
      throws IOException, InterruptedException {
    Path script = directory.resolve("script.sql");
    Files.writeString(script, "\\set id random(1, " + ROWS + ")\n" + workload.statement + ";\n");
    String printed =
        runClient(
            "pgbench",
            server,
            "--no-vacuum",
            "--protocol=prepared",
            "--file=" + script,
            "--client=" + clients,
            "--time=" + duration.toSeconds());
    Matcher result = RESULT.matcher(printed);
    if (!result.find()) {
      throw new IllegalStateException("pgbench printed no tps value:\n" + printed);
    }
    return new Result(Long.parseLong(result.group(1)), Double.parseDouble(result.group(2)));
  }

  private String runClient(String program, Server server, String... options)
      throws IOException, InterruptedException {
    var arguments = new ArrayList<>(List.of(options));
    arguments.addAll(
        List.of(
            "--host=" + Server.HOST,
            "--port=" + server.port(),
            "--username=" + PostgresBinaries.USER,
            server.database()));
    return programs.run(program, arguments.toArray(String[]::new));
  }
}
