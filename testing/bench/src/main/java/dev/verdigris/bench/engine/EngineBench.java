package dev.verdigris.bench.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs works, the plain variant and ours in turn, and compares the two of each round, since the
/// speed of a machine that others use too may change from one second to the next.
///
/// Every trial has a database of its own, made or copied before and not measured. Rounds that do
/// not count let the JVM compile, as a node does in its first seconds. When everything is run,
/// works without a goal have one round and nothing before it: the works before them have done the
/// like. Which variant goes first changes from round to round.
public final class EngineBench {
  /// For how long our variant runs, at full scale, before rounds count.
  private static final double WARM_UP_NANOS = 3e9;

  private static final int WARM_UP_ROUNDS_MAX = 10;

  private static final List<Benchmark> LOCAL =
      List.of(
          new BulkInsert(Table.UPSTREAM),
          new BulkLoad(Table.UPSTREAM),
          new BulkUpdate(RowSelection.SPREAD, Table.UPSTREAM),
          new BulkUpdate(RowSelection.RANGE, Table.UPSTREAM),
          new BulkDelete(RowSelection.SPREAD, Table.UPSTREAM),
          new BulkDelete(RowSelection.RANGE, Table.UPSTREAM),
          new SmallInserts(1, Table.UPSTREAM, Goal.ratio(2.2)),
          new GroupedInserts(Table.UPSTREAM, Goal.ratio(1.3)),
          new SmallInserts(100, Table.UPSTREAM, Goal.ratio(2.5)),
          new SmallUpdates(1, Table.UPSTREAM, Goal.ratio(2.2)),
          new SmallUpdates(100, Table.UPSTREAM, Goal.ratio(2.5)),
          new FileSize(Table.UPSTREAM),
          new BulkInsert(Table.ROWID),
          new BulkLoad(Table.ROWID),
          new BulkUpdate(RowSelection.SPREAD, Table.ROWID),
          new BulkUpdate(RowSelection.RANGE, Table.ROWID),
          new BulkDelete(RowSelection.SPREAD, Table.ROWID),
          new BulkDelete(RowSelection.RANGE, Table.ROWID),
          new SmallInserts(1, Table.ROWID, Goal.ratio(2.2)),
          new SmallInserts(100, Table.ROWID, Goal.ratio(2.5)),
          new SmallUpdates(1, Table.ROWID, Goal.ratio(2.2)),
          new SmallUpdates(100, Table.ROWID, Goal.ratio(2.5)),
          new FileSize(Table.ROWID),
          new BulkInsert(Table.UNIQUE),
          new SmallInserts(1, Table.UNIQUE, Goal.NONE),
          new BulkInsert(Table.REFERENCE),
          new SmallInserts(1, Table.REFERENCE, Goal.NONE),
          new BulkInsert(Table.BOTH));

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

  /// In the order in which they are run and listed.
  private static final List<Benchmark> WORKS =
      Stream.of(LOCAL, REMOTE, Mix.all()).<Benchmark>flatMap(List::stream).toList();

  private EngineBench() {}

  /// The names of all works.
  public static List<String> names() {
    return WORKS.stream().map(Benchmark::name).toList();
  }

  /// @param progress is told what is being done, for people
  public static EngineReport run(EngineSettings settings, Consumer<String> progress)
      throws IOException {
    Instant start = Instant.now();
    Machine machine = Machine.current();
    var results = new ArrayList<Result>();
    Path parent = settings.folder();
    Path folder =
        parent == null
            ? Files.createTempDirectory("verdigris-bench")
            : Files.createTempDirectory(parent, "verdigris-bench");
    try (var lab = new DatabaseFactory(folder, new Scale(settings.scale()))) {
      for (Benchmark work : WORKS) {
        if (settings.wants(work.name())) {
          boolean brief = settings.works().isEmpty() && work.goal().equals(Goal.NONE);
          if (!brief) {
            warmUp(work, lab);
          }
          Result result = run(work, lab, brief ? 1 : settings.rounds());
          results.add(result);
          progress.accept(EngineReport.line(result));
        }
      }
    } finally {
      Files.delete(folder);
    }
    return new EngineReport(
        settings,
        new ReportHeader("engine", machine, start, Duration.between(start, Instant.now())),
        results);
  }

  private static void warmUp(Benchmark work, DatabaseFactory lab) {
    double nanos = 0;
    for (int round = 0;
        round < WARM_UP_ROUNDS_MAX && nanos < WARM_UP_NANOS * lab.scale().factor();
        round++) {
      long ours = round(work, lab, round).ours();
      nanos += work.measure() == Measure.CPU_NANOS ? ours : WARM_UP_NANOS;
    }
  }

  private static Result run(Benchmark work, DatabaseFactory lab, int count) {
    var rounds = new ArrayList<Round>();
    for (int round = 0; round < count; round++) {
      rounds.add(round(work, lab, round));
    }
    return Result.of(work, work.operations(lab.scale()), rounds);
  }

  private static Round round(Benchmark work, DatabaseFactory lab, int number) {
    boolean plainFirst = number % 2 == 0;
    Long plain = plainFirst ? plain(work, lab) : null;
    long ours = measure(work.ours(lab));
    plain = plainFirst ? plain : plain(work, lab);
    lab.clear();
    return new Round(plain, ours);
  }

  private static @Nullable Long plain(Benchmark work, DatabaseFactory lab) {
    Trial trial = work.plain(lab);
    return trial == null ? null : measure(trial);
  }

  private static long measure(Trial trial) {
    try (trial) {
      return trial.run();
    }
  }
}
