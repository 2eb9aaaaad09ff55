package dev.verdigris.bench.postgres;

import dev.verdigris.bench.harness.Rounds;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.bench.postgres.Pgbench.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Compares this build with another one. The baseline and one node for each dialect keep running,
/// and each round runs `pgbench` briefly against all of them in turn.
public final class BaselineBench implements AutoCloseable {
  /// The time for the JIT compiler before each workload, in measured runs.
  private static final int WARM_UP_RUNS = 4;

  private static final String LINE = "%-30s %-9s %8s  %-17s %7s  %s%n";

  /// The results of one node for one workload, with a value for each round.
  ///
  /// @param rates transactions per second
  /// @param cpuMicros the node's CPU time per transaction
  record Series(String name, List<Double> rates, List<Double> cpuMicros) {}

  private record Subject(String name, VerdigrisNode node) {}

  private final Pgbench pgbench;
  private final Duration duration;
  private final int rounds;
  private final Consumer<String> progress;

  /// The baseline comes first.
  private final List<Subject> subjects = new ArrayList<>();

  private BaselineBench(Pgbench pgbench, Duration duration, int rounds, Consumer<String> progress) {
    this.pgbench = pgbench;
    this.duration = duration;
    this.rounds = rounds;
    this.progress = progress;
  }

  /// Runs the benchmark.
  ///
  /// @param launcher the baseline's `verdigris` command
  /// @param duration the duration of each run
  /// @return the results as a table
  public static String run(
      Path launcher,
      List<String> dialects,
      Duration duration,
      int rounds,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    try (TempDirectory temporary = TempDirectory.create();
        var bench =
            new BaselineBench(
                new Pgbench(PostgresBinaries.find(), temporary.directory()),
                duration,
                rounds,
                progress)) {
      bench.add(
          "baseline",
          VerdigrisNode.startWithLauncher(bench.newDirectory(), Pgbench.TABLE, launcher));
      for (String dialect : dialects) {
        bench.add(
            dialect, VerdigrisNode.startWithDialect(bench.newDirectory(), Pgbench.TABLE, dialect));
      }
      return bench.measureAll();
    }
  }

  private Path newDirectory() throws IOException {
    return Files.createDirectory(pgbench.directory().resolve("node" + subjects.size()));
  }

  private void add(String name, VerdigrisNode node) throws IOException, InterruptedException {
    subjects.add(new Subject(name, node));
    pgbench.fill(node);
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
    for (Subject subject : subjects) {
      progress.accept(workload.label(clients) + ": warming up " + subject.name());
      pgbench.run(subject.node(), workload, clients, duration.multipliedBy(WARM_UP_RUNS));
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

  /// A node's CPU time covers the whole round, to include the background work that follows its run.
  private void measureRound(
      Workload workload, int clients, List<Integer> order, List<Series> results)
      throws IOException, InterruptedException {
    List<Duration> cpuBefore = subjects.stream().map(subject -> subject.node().cpu()).toList();
    var transactions = new long[subjects.size()];
    for (int i : order) {
      Pgbench.Result result = pgbench.run(subjects.get(i).node(), workload, clients, duration);
      transactions[i] = result.transactions();
      results.get(i).rates().add(result.rate());
    }
    for (int i : order) {
      Duration cpu = subjects.get(i).node().cpu().minus(cpuBefore.get(i));
      results.get(i).cpuMicros().add(cpu.toNanos() / 1e3 / transactions[i]);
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

  @Override
  public void close() {
    subjects.forEach(subject -> subject.node().close());
  }
}
