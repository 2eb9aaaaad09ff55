package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.ReportHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the plain and replicated variants of each benchmark alternately and compares them within
/// each round, because the speed of a shared machine can change from second to second. The variant
/// that runs first alternates between rounds.
///
/// Each trial gets its own database, created or copied before timing starts. Unmeasured rounds warm
/// up the JIT, as a node's first seconds do. In a full run, benchmarks without a goal get one round
/// and no warm-up, because earlier benchmarks have exercised the same code.
public final class EngineBench {
  /// The warm-up time of the replicated variant at full scale.
  private static final double WARM_UP_NANOS = 3e9;

  private static final int WARM_UP_ROUNDS_MAX = 10;

  private static final List<Benchmark> LOCAL =
      List.of(
          LocalWrites.insert(Table.CORROSION),
          LocalWrites.insertSelect(Table.CORROSION),
          LocalWrites.update(RowSelection.SPREAD, Table.CORROSION),
          LocalWrites.update(RowSelection.RANGE, Table.CORROSION),
          LocalWrites.delete(RowSelection.SPREAD, Table.CORROSION),
          LocalWrites.delete(RowSelection.RANGE, Table.CORROSION),
          LocalWrites.smallInserts(1, Table.CORROSION),
          new GroupedInserts(Table.CORROSION, Goal.ratio(1.3)),
          LocalWrites.smallInserts(100, Table.CORROSION),
          LocalWrites.smallUpdates(1, Table.CORROSION),
          LocalWrites.smallUpdates(100, Table.CORROSION),
          new FileSize(Table.CORROSION),
          LocalWrites.insert(Table.ROWID),
          LocalWrites.insertSelect(Table.ROWID),
          LocalWrites.update(RowSelection.SPREAD, Table.ROWID),
          LocalWrites.update(RowSelection.RANGE, Table.ROWID),
          LocalWrites.delete(RowSelection.SPREAD, Table.ROWID),
          LocalWrites.delete(RowSelection.RANGE, Table.ROWID),
          LocalWrites.smallInserts(1, Table.ROWID),
          LocalWrites.smallInserts(100, Table.ROWID),
          LocalWrites.smallUpdates(1, Table.ROWID),
          LocalWrites.smallUpdates(100, Table.ROWID),
          new FileSize(Table.ROWID),
          LocalWrites.insert(Table.UNIQUE),
          LocalWrites.insert(Table.REFERENCE),
          LocalWrites.insert(Table.BOTH));

  private static final List<Benchmark> REMOTE =
      List.of(
          new Merge("merge-insert", Merge.Kind.INSERT, false, Goal.ratioAndRate(3, 2_000_000)),
          new Merge("merge-insert-bytes", Merge.Kind.INSERT, true, Goal.NONE),
          new Merge("merge-update", Merge.Kind.UPDATE, false, Goal.ratioAndRate(3, 400_000)),
          new Merge("merge-delete", Merge.Kind.DELETE, false, Goal.ratio(3)),
          new Merge("merge-revive", Merge.Kind.REVIVE, false, Goal.ratio(3)),
          new Duplicates(),
          new ReadBack(true, Goal.rate(100_000)),
          new ReadBack(false, Goal.rate(1_000_000)));

  /// All benchmarks, in the order in which they are run and listed.
  private static final List<Benchmark> BENCHMARKS =
      Stream.of(LOCAL, REMOTE, Mix.all()).<Benchmark>flatMap(List::stream).toList();

  private EngineBench() {}

  /// Returns the names of all benchmarks.
  public static List<String> names() {
    return BENCHMARKS.stream().map(Benchmark::name).toList();
  }

  /// Runs the selected benchmarks.
  ///
  /// @param progress receives progress messages
  public static EngineReport run(EngineSettings settings, Consumer<String> progress)
      throws IOException {
    ReportHeader header = ReportHeader.begin("engine");
    var results = new ArrayList<Result>();
    Path parent = settings.directory();
    Path directory =
        parent == null
            ? Files.createTempDirectory("verdigris-bench")
            : Files.createTempDirectory(parent, "verdigris-bench");
    try (var databases = new DatabaseFactory(directory, settings.scale())) {
      for (Benchmark benchmark : BENCHMARKS) {
        if (settings.isSelected(benchmark.name())) {
          boolean isSingleRun =
              settings.benchmarks().isEmpty() && benchmark.goal().equals(Goal.NONE);
          if (!isSingleRun) {
            warmUp(benchmark, databases);
          }
          Result result = run(benchmark, databases, isSingleRun ? 1 : settings.rounds());
          results.add(result);
          progress.accept(EngineReport.line(result));
        }
      }
    } finally {
      Files.delete(directory);
    }
    return new EngineReport(settings, header.finish(), results);
  }

  private static void warmUp(Benchmark benchmark, DatabaseFactory databases) {
    double nanos = 0;
    for (int round = 0;
        round < WARM_UP_ROUNDS_MAX && nanos < WARM_UP_NANOS * databases.scale().factor();
        round++) {
      long replicated = round(benchmark, databases, round).replicated();
      nanos += benchmark.quantity() == Quantity.CPU_NANOS ? replicated : WARM_UP_NANOS;
    }
  }

  private static Result run(Benchmark benchmark, DatabaseFactory databases, int count) {
    var rounds = new ArrayList<Round>();
    for (int round = 0; round < count; round++) {
      rounds.add(round(benchmark, databases, round));
    }
    return Result.of(benchmark, benchmark.operations(databases.scale()), rounds);
  }

  private static Round round(Benchmark benchmark, DatabaseFactory databases, int number) {
    boolean plainFirst = number % 2 == 0;
    Long plain = plainFirst ? plain(benchmark, databases) : null;
    long replicated = measure(benchmark.replicated(databases));
    plain = plainFirst ? plain : plain(benchmark, databases);
    databases.clear();
    return new Round(plain, replicated);
  }

  private static @Nullable Long plain(Benchmark benchmark, DatabaseFactory databases) {
    Trial trial = benchmark.plain(databases);
    return trial == null ? null : measure(trial);
  }

  private static long measure(Trial trial) {
    try (trial) {
      return trial.run();
    }
  }
}
