package dev.verdigris.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.fault.FaultInjector;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the record of discarded writes with the ground truth. Every value is unique, and every
/// transaction also inserts the value that it replaces into a table whose rows never conflict. A
/// value is lost if it is not the final one and no transaction has replaced it.
///
/// `-Dverdigris.sim.schema-seeds=N` runs more seeds.
@Tag("long")
class DiscardSimulationTest {
  private static final int NODES = 5;
  private static final int ROWS = 6;
  private static final int WRITES = 60;

  /// @param missed lost values that their author does not list
  /// @param wrong entries, on any node, for a value that the winner had replaced
  private record Tally(int lost, int missed, int entries, int wrong) {
    Tally plus(Tally other) {
      return new Tally(
          lost + other.lost, missed + other.missed, entries + other.entries, wrong + other.wrong);
    }
  }

  private static final List<Tally> UNDER_FAULTS = new ArrayList<>();

  static LongStream seeds() {
    return DdlCluster.seeds(3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyWriteThatLosesAcrossAPartitionIsListed(long seed) {
    Tally tally = run(seed, DiscardSimulationTest::writeInPartitions);

    assertThat(tally.lost()).isPositive();
    assertThat(tally.missed()).isZero();
    assertThat(tally.wrong()).isZero();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noOverwriteIsListedUnderRandomFaults(long seed) {
    Tally tally = run(seed, DiscardSimulationTest::writeUnderFaults);

    UNDER_FAULTS.add(tally);
    assertThat(tally.wrong()).isZero();
  }

  /// One seed alone loses too few writes to judge the share.
  @AfterAll
  static void assertMostWritesLostUnderFaultsAreListed() {
    List<Tally> tallies = List.copyOf(UNDER_FAULTS);
    UNDER_FAULTS.clear();
    if (tallies.size() > 1) {
      Tally total = tallies.stream().reduce(Tally::plus).orElseThrow();
      System.out.println("discarded writes under random faults: " + total);
      assertThat(total.lost()).isPositive();
      assertThat(total.missed()).isLessThanOrEqualTo(total.lost() / 5);
    }
  }

  private static Tally run(long seed, BiConsumer<SimCluster, SeededRandom> workload) {
    var config =
        new SimConfig(
            NODES,
            Set.of(),
            Duration.ZERO,
            0,
            0,
            true,
            Duration.ofMinutes(10),
            ClientDdl.NO_INITIAL_TABLES);
    try (var sim = new SimCluster(config, seed)) {
      sim.run(DdlCluster.STEP);
      sim.write(0, "CREATE TABLE cell (id INTEGER PRIMARY KEY, v TEXT)");
      sim.write(0, "CREATE TABLE history (v TEXT PRIMARY KEY, replaced TEXT, is_delete INT)");
      sim.awaitConvergence();
      workload.accept(sim, new SeededRandom(seed));
      sim.awaitConvergence();
      return compare(sim);
    }
  }

  /// Writes on two sides, far enough apart in time that no two writes on one side are concurrent.
  private static void writeInPartitions(SimCluster sim, SeededRandom seeded) {
    RandomGenerator random = seeded.stream("writes");
    for (int round = 0; round < 3; round++) {
      Integer[] side = {round, round + 1};
      sim.isolate(side);
      for (int i = 0; i < WRITES / 3; i++) {
        write(sim, random, round * WRITES + i);
        sim.run(DdlCluster.STEP.multipliedBy(2));
      }
      sim.heal(side);
      sim.awaitConvergence();
    }
  }

  private static void writeUnderFaults(SimCluster sim, SeededRandom seeded) {
    RandomGenerator random = seeded.stream("writes");
    Duration pause = Duration.ofMillis(100);
    FaultInjector faults = sim.faultInjector(pause.multipliedBy(WRITES));
    SimConfig.randomFaults(seeded.stream("config")).stream()
        .filter(
            fault -> !fault.copiesDisks() && fault != Fault.ABSENCE && fault != Fault.SCHEMA_CHANGE)
        .forEach(fault -> faults.begin(fault, seeded.of("faults")));
    for (int i = 0; i < WRITES; i++) {
      write(sim, random, i);
      sim.run(pause);
    }
  }

  /// Inserts, updates, replaces or deletes one or two rows. A value starts with its author.
  private static void write(SimCluster sim, RandomGenerator random, int number) {
    int node = random.nextInt(NODES);
    var statements = new ArrayList<Workload.Sql>();
    for (int id : random.ints(0, ROWS).distinct().limit(1 + random.nextInt(2)).toArray()) {
      String value = node + ":" + number + ":" + id;
      int kind = random.nextInt(6);
      statements.add(
          Workload.Sql.of(
              "INSERT INTO history VALUES (?, (SELECT v FROM cell WHERE id = ?), ?)",
              value,
              id,
              kind == 0 ? 1 : 0));
      statements.add(
          switch (kind) {
            case 0 -> Workload.Sql.of("DELETE FROM cell WHERE id = ?", id);
            case 1 -> Workload.Sql.of("REPLACE INTO cell VALUES (?, ?)", id, value);
            default ->
                Workload.Sql.of(
                    "INSERT INTO cell VALUES (?, ?) ON CONFLICT DO UPDATE SET v = excluded.v",
                    id,
                    value);
          });
    }
    sim.write(node, statements);
  }

  private static Tally compare(SimCluster sim) {
    List<String> lost =
        column(
            sim,
            0,
            "SELECT v FROM history WHERE NOT is_delete EXCEPT SELECT replaced FROM history EXCEPT"
                + " SELECT v FROM cell");
    int missed = 0;
    int entries = 0;
    int wrong = 0;
    for (int node = 0; node < NODES; node++) {
      List<String> listed =
          column(
              sim, node, "SELECT value FROM verdigris_discarded_writes WHERE table_name = 'cell'");
      String author = node + ":";
      missed +=
          (int)
              lost.stream()
                  .filter(value -> value.startsWith(author) && !listed.contains(value))
                  .count();
      entries += listed.size();
      wrong +=
          column(
                  sim,
                  node,
                  """
                  WITH RECURSIVE ancestor(entry, lost, v) AS (
                    SELECT d.id, d.value, h.replaced FROM verdigris_discarded_writes d
                      JOIN crsql_changes c ON c."table" = 'history' AND c.cid = 'replaced'
                        AND hex(c.site_id) = upper(replace(d.winner_actor, '-', '')) AND c.db_version = d.winner_version
                      JOIN history h ON h.replaced = c.val
                    UNION SELECT entry, lost, replaced FROM ancestor JOIN history USING (v))
                  SELECT DISTINCT entry FROM ancestor WHERE v = lost
                  """)
              .size();
    }
    return new Tally(lost.size(), missed, entries, wrong);
  }

  private static List<String> column(SimCluster sim, int node, String query) {
    return sim.query(node, query).stream().map(row -> requireNonNull(row.getFirst())).toList();
  }
}
