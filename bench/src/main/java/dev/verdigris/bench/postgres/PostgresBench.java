package dev.verdigris.bench.postgres;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.Rounds;
import dev.verdigris.bench.postgres.Pgbench.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Compares this build with a baseline: PostgreSQL, or another build. The baseline and one node for
/// each dialect keep running, and each round runs `pgbench` briefly against all of them in turn.
public final class PostgresBench {
  /// The time for the JIT compiler before each workload, in measured runs.
  private static final int WARM_UP_RUNS = 4;

  private static final String LINE = "%-30s %-16s %8s  %-17s %7s  %s%n";

  /// The results of one server for one workload, with a value for each round.
  ///
  /// @param rates transactions per second
  /// @param cpuMicros the server's CPU time per transaction
  record Series(String name, List<Double> rates, List<Double> cpuMicros) {}

  private final Pgbench pgbench;
  private final Duration duration;
  private final int rounds;
  private final Consumer<String> progress;

  /// The baseline comes first.
  private final List<Server> subjects = new ArrayList<>();

  private PostgresBench(Pgbench pgbench, Duration duration, int rounds, Consumer<String> progress) {
    this.pgbench = pgbench;
    this.duration = duration;
    this.rounds = rounds;
    this.progress = progress;
  }

  /// Runs the benchmark.
  ///
  /// @param launcher the baseline's `verdigris` command, or null to compare with PostgreSQL
  /// @param duration the duration of each run
  /// @return the results as a table
  public static String run(
      @Nullable Path launcher,
      List<String> dialects,
      Duration duration,
      int rounds,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    try (var sandbox = new ProductSandbox(progress)) {
      var pgbench = new Pgbench(PostgresBinaries.find(), sandbox.directory());
      var bench = new PostgresBench(pgbench, duration, rounds, progress);
      bench.add(
          launcher == null
              ? Server.postgres(sandbox, pgbench)
              : Server.verdigris(
                  sandbox, pgbench, "baseline", List.of(launcher.toAbsolutePath().toString()), ""));
      for (String dialect : dialects) {
        String setting = "dialect = \"" + dialect + '"';
        String name = dialect + "-dialect";
        bench.add(Server.verdigris(sandbox, pgbench, name, Programs.verdigris(), setting));
      }
      return bench.measureAll();
    }
  }

  private void add(Server server) throws IOException, InterruptedException {
    subjects.add(server);
    pgbench.fill(server);
  }

  private String measureAll() throws IOException, InterruptedException {
    var table =
        new StringBuilder(
            "medians of %d rounds; ratios to the baseline in the same round, with their range%n"
                    .formatted(rounds)
                + LINE.formatted("", "", "tx/s", "ratio", "CPU us", "ratio"));
    for (Workload workload : Workload.values()) {
      for (int clients : Pgbench.CLIENTS) {
        table.append(lines(workload.label(clients), measure(workload, clients)));
      }
    }
    return table.toString();
  }

  private List<Series> measure(Workload workload, int clients)
      throws IOException, InterruptedException {
    var results = new ArrayList<Series>();
    for (Server subject : subjects) {
      progress.accept(workload.label(clients) + ": warming up " + subject.name());
      pgbench.run(subject, workload, clients, duration.multipliedBy(WARM_UP_RUNS));
      results.add(new Series(subject.name(), new ArrayList<>(), new ArrayList<>()));
    }
    for (int round = 0; round < rounds; round++) {
      measureRound(workload, clients, order(round, subjects.size()), results);
      progress.accept(
          workload.label(clients)
              + ": "
              + results.stream()
                  .map(series -> "%s %.0f/s".formatted(series.name(), series.rates().getLast()))
                  .toList());
    }
    return results;
  }

  /// A server's CPU time covers the whole round, to include the background work after its run.
  private void measureRound(
      Workload workload, int clients, List<Integer> order, List<Series> results)
      throws IOException, InterruptedException {
    List<Double> cpuBefore = subjects.stream().map(Server::cpuSeconds).toList();
    var transactions = new long[subjects.size()];
    for (int i : order) {
      Pgbench.Result result = pgbench.run(subjects.get(i), workload, clients, duration);
      transactions[i] = result.transactions();
      results.get(i).rates().add(result.rate());
    }
    for (int i : order) {
      double cpuSeconds = subjects.get(i).cpuSeconds() - cpuBefore.get(i);
      results.get(i).cpuMicros().add(cpuSeconds * 1e6 / transactions[i]);
    }
  }

  /// Returns the order of the subjects in a round. Over `2 * count` rounds, each subject has each
  /// position twice, and runs as often before any other as after it.
  static List<Integer> order(int round, int count) {
    var order = new ArrayList<>(IntStream.range(0, count).boxed().toList());
    Collections.rotate(order, round / 2);
    return round % 2 == 0 ? order : order.reversed();
  }

  /// Formats the results of one workload, of which the first are the baseline's.
  static String lines(String workload, List<Series> results) {
    Series baseline = results.getFirst();
    var lines = new StringBuilder(line(workload, baseline, "", ""));
    for (Series series : results.subList(1, results.size())) {
      lines.append(
          line(
              "",
              series,
              Rounds.summary(Rounds.ratios(series.rates(), baseline.rates())),
              Rounds.summary(Rounds.ratios(series.cpuMicros(), baseline.cpuMicros()))));
    }
    return lines.toString();
  }

  private static String line(String workload, Series series, String rateRatio, String cpuRatio) {
    return LINE.formatted(
        workload,
        series.name(),
        Rounds.format(Rounds.median(series.rates())),
        rateRatio,
        Rounds.format(Rounds.median(series.cpuMicros())),
        cpuRatio);
  }
}
