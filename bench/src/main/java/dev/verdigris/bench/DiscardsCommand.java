package dev.verdigris.bench;

import dev.verdigris.bench.harness.Cpu;
import dev.verdigris.bench.harness.Rounds;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `discards` subcommand. Two pairs of replicas do the same work in alternating rounds, and
/// only one pair records discarded writes.
@Command(
    name = "discards",
    description = "Measure the CPU time that recording discarded writes adds to merges and writes.")
final class DiscardsCommand extends BenchCommand {
  private static final int ROWS = 1_000;
  private static final String INSERT = "INSERT INTO t VALUES (?1, 'value ' || ?1, ?1, -?1)";

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "100",
      description = "Measured rounds, after half as many for warm-up (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(names = "--in-memory", description = "Keep the databases in memory instead of in files.")
  private boolean inMemory;

  @Override
  public Integer call() throws IOException {
    require(rounds >= 1, "--rounds must be at least 1");
    print("workload        rows/version  off ns/row  on ns/row  on/off  quartiles\n");
    for (int rowsPerVersion : List.of(ROWS, 1)) {
      // Recorded conflicts enlarge a database, which would slow the other operations on one side.
      compare(rowsPerVersion, Pair::overwrite);
      compare(rowsPerVersion, Pair::conflict);
    }
    return 0;
  }

  private void compare(int rowsPerVersion, Consumer<Pair> workload) throws IOException {
    try (var files = TempDirectory.create();
        var on = new Pair(rowsPerVersion, true, inMemory ? null : files.directory());
        var off = new Pair(rowsPerVersion, false, inMemory ? null : files.directory())) {
      for (int round = -rounds / 2; round < rounds; round++) {
        for (Pair pair : round % 2 == 0 ? List.of(on, off) : List.of(off, on)) {
          pair.takeNewRows(round + rounds);
          workload.accept(pair);
        }
      }
      on.nanos.keySet().forEach(name -> printRow(name, name::equals, on, off));
      printRow("all merges", name -> name.startsWith("merge"), on, off);
      print("recorded: " + on.recorded() + " on, " + off.recorded() + " off\n");
    }
  }

  private void printRow(String name, Predicate<String> steps, Pair on, Pair off) {
    List<Double> with = on.last(steps, rounds);
    List<Double> without = off.last(steps, rounds);
    List<Double> ratios = Rounds.ratios(with, without).stream().sorted().toList();
    print(
        String.format(
            Locale.ROOT,
            "%-15s %12d %11.0f %10.0f %7.3f  %.3f-%.3f%n",
            name,
            on.rowsPerVersion,
            Rounds.median(without) / ROWS,
            Rounds.median(with) / ROWS,
            Rounds.median(ratios),
            ratios.get(rounds / 4),
            ratios.get(3 * rounds / 4)));
  }

  /// Two replicas that take turns, so that each write replaces one of the other actor.
  private static final class Pair implements AutoCloseable {
    private final int rowsPerVersion;
    private final Replica a;
    private final Replica b;
    private final Map<String, List<Double>> nanos = new LinkedHashMap<>();
    private List<Integer> ids = List.of();

    Pair(int rowsPerVersion, boolean records, @Nullable Path directory) {
      this.rowsPerVersion = rowsPerVersion;
      a = open(1, records, directory);
      b = open(2, records, directory);
    }

    private static Replica open(int actor, boolean records, @Nullable Path directory) {
      var clock = new HybridClock(() -> System.currentTimeMillis() * 1_000_000);
      var id = new ActorId(0, actor);
      ReplicaConfig config =
          directory == null
              ? ReplicaConfig.memory(id)
              : ReplicaConfig.file(directory.resolve(actor + "-" + records + ".db"), id);
      Replica replica = Replica.open(config, clock);
      if (!records) {
        replica.disableDiscardRecording();
      }
      replica.applySchema(
          List.of("CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT, m INT, n INT) WITHOUT ROWID"));
      return replica;
    }

    void takeNewRows(int round) {
      ids = new ArrayList<>(IntStream.range(round * ROWS, (round + 1) * ROWS).boxed().toList());
    }

    /// Takes the rows through all operations, without a conflict.
    void overwrite() {
      merge("insert", b, write("insert", a, INSERT));
      Collections.shuffle(ids, new Random(ids.getFirst()));
      String update = "UPDATE t SET v = 'new', m = m + 1, n = n - 1 WHERE id = ?1";
      merge("update", a, write("update", b, update));
      merge("delete", b, write("delete", a, "DELETE FROM t WHERE id = ?1"));
      merge("reinsert", a, write("reinsert", b, INSERT));
    }

    /// Makes every row lose one value.
    void conflict() {
      a.apply(write("new row", b, INSERT));
      Collections.shuffle(ids, new Random(ids.getFirst()));
      List<Changeset> loser = write("own row", b, "UPDATE t SET v = 'x' WHERE id = ?1");
      merge("conflict", b, write("one cell", a, "UPDATE t SET v = 'y' WHERE id = ?1"));
      a.apply(loser);
    }

    private List<Changeset> write(String name, Replica writer, String sql) {
      var groups = ids.stream().gather(Gatherers.windowFixed(rowsPerVersion)).toList();
      var versions = new ArrayList<DbVersion>();
      time("write " + name, () -> groups.forEach(rows -> versions.add(commit(writer, sql, rows))));
      var changes = new ArrayList<Changeset>();
      versions.forEach(version -> writer.readVersion(version, changes::add));
      return changes;
    }

    private static DbVersion commit(Replica writer, String sql, List<Integer> rows) {
      var result =
          writer.transact(session -> {
            try (Statement statement = session.prepare(sql)) {
              rows.forEach(id -> statement.bindLong(1, id).run());
            }
            return true;
          });
      return Objects.requireNonNull(result.commit()).version();
    }

    private void merge(String name, Replica receiver, List<Changeset> changes) {
      time("merge " + name, () -> receiver.apply(changes));
    }

    private void time(String name, Runnable work) {
      nanos.computeIfAbsent(name, _ -> new ArrayList<>()).add((double) Cpu.nanosOf(work));
    }

    /// Returns the mean time of some steps in each of the last rounds.
    List<Double> last(Predicate<String> steps, int count) {
      List<List<Double>> selected =
          nanos.entrySet().stream()
              .filter(step -> steps.test(step.getKey()))
              .map(step -> step.getValue().reversed())
              .toList();
      return IntStream.range(0, count)
          .mapToObj(i -> selected.stream().mapToDouble(step -> step.get(i)).average().orElseThrow())
          .toList();
    }

    long recorded() {
      return b.connection().query("SELECT count(*) FROM verdigris_discarded_writes").number();
    }

    @Override
    public void close() {
      a.close();
      b.close();
    }
  }
}
