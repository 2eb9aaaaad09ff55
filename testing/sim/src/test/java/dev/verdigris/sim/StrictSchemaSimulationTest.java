package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.fault.FaultInjector;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.store.LocalSession;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs clusters under random faults with a schema that rejects many merged rows: constraints,
/// expressions, strict types, triggers and local foreign keys. No version may be parked, and all
/// nodes must show the same valid values.
///
/// `-Dverdigris.sim.strict-seeds=N` runs N seeds.
class StrictSchemaSimulationTest {
  private static final int NODES = 3;
  private static final int ROUNDS = 6;
  private static final Duration STEP = Duration.ofSeconds(1);

  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE ticket (id INTEGER PRIMARY KEY, code uuid NOT NULL UNIQUE, day date NOT"
              + " NULL UNIQUE)",
          "CREATE TABLE span (id INTEGER PRIMARY KEY, lo INT, hi INT, CHECK (lo <= hi))",
          "CREATE TABLE pair (id INTEGER PRIMARY KEY, a INT, b INT, differs AS (nullif(a, b)) NOT"
              + " NULL)",
          "CREATE TABLE path (id INTEGER PRIMARY KEY, doc TEXT, name TEXT, found AS (doc ->> name)"
              + " NOT NULL)",
          "CREATE TABLE seat (id INTEGER PRIMARY KEY, n INT UNIQUE, name TEXT UNIQUE, root AS"
              + " (sqrt(n)) NOT NULL)",
          "CREATE TABLE typed (id INTEGER PRIMARY KEY, v TEXT) STRICT",
          "CREATE TABLE watched (id INTEGER PRIMARY KEY, n INT)");

  /// What only the last node has. Each value of `n` from 1 to 4 fails in another way.
  private static final List<String> LOCAL_OBJECTS =
      List.of(
          "CREATE TABLE seen (id NOT NULL)",
          "CREATE TABLE pin (id REFERENCES span)",
          "INSERT INTO pin VALUES (-1)",
          """
          CREATE TRIGGER audit AFTER INSERT ON watched BEGIN
            SELECT RAISE(ABORT, 'one') WHERE NEW.n = 1;
            INSERT INTO seen SELECT NULL WHERE NEW.n = 2;
            INSERT OR FAIL INTO seen SELECT NULL WHERE NEW.n = 3;
            INSERT OR ROLLBACK INTO seen SELECT NULL WHERE NEW.n = 4;
            INSERT INTO seen VALUES (NEW.id);
          END\
          """);

  private static final List<String> COMPARED =
      List.of(
          "SELECT id, code, day, token, created FROM ticket ORDER BY id",
          "SELECT * FROM span ORDER BY id",
          "SELECT * FROM pair ORDER BY id",
          "SELECT * FROM path ORDER BY id",
          "SELECT * FROM seat ORDER BY id",
          "SELECT * FROM typed ORDER BY id",
          "SELECT * FROM watched ORDER BY id",
          "SELECT kind, table_name, key, columns, value FROM verdigris_conflicts");

  /// Each of these returns the rows that are wrong.
  private static final List<String> VIOLATIONS =
      List.of(
          "SELECT reason FROM __vg_parked",
          "SELECT code FROM ticket WHERE code NOT GLOB '????????-????-????-????-????????????'",
          "SELECT day FROM ticket WHERE day IS NOT date(day)",
          "SELECT created FROM ticket WHERE created IS NOT datetime(created) OR created <"
              + " '2000-01-01'",
          "SELECT token FROM ticket GROUP BY token HAVING count(*) > 1 OR length(token) <> 32");

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.strict-seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allNodesEndWithTheSameValidRows(long seed) {
    SimConfig config = SimConfig.swarm(NODES, seed).withClientDdl();
    var seeded = new SeededRandom(seed);
    try (var cluster = new SimCluster(config, seed)) {
      createTables(cluster);
      FaultInjector faults = cluster.faultInjector(STEP.multipliedBy(2 * ROUNDS));
      config.faults().stream()
          .filter(fault -> !fault.copiesDisks() && fault != Fault.ABSENCE)
          .forEach(fault -> faults.begin(fault, seeded.of("faults")));
      RandomGenerator random = seeded.stream("writes");
      for (int round = 0; round < ROUNDS; round++) {
        writeInIsolation(cluster, round, random);
      }
      cluster.awaitConvergence();
      changeTablesInIsolation(cluster);
      cluster.awaitConvergence();
      cluster.runWhileVerifying(STEP);
      check(cluster, seed);
    }
  }

  @Test
  void rowGrowsBeyondTheClientLimitByMerging() {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(2), 1)) {
      cluster.run(STEP);
      cluster.isolate(0);
      String value = "format('%.*c', " + (LocalSession.ROW_BYTES_MAX / 2 + 1) + ", 'x')";
      cluster.write(0, "INSERT INTO service (id) VALUES (1)");
      cluster.write(1, "INSERT INTO service (id) VALUES (1)");
      cluster.write(0, "UPDATE service SET name = " + value);
      cluster.write(1, "UPDATE service SET note = " + value);
      cluster.run(STEP);
      cluster.heal(0);
      cluster.awaitConvergence();
      assertThat(cluster.query(0, "SELECT length(name) + length(note) FROM service"))
          .containsExactly(List.of(Long.toString(LocalSession.ROW_BYTES_MAX + 2)));
    }
  }

  private static void createTables(SimCluster cluster) {
    cluster.run(STEP);
    TABLES.forEach(sql -> cluster.write(0, sql));
    cluster.write(0, "INSERT INTO span VALUES (-1, 0, 0)");
    for (int id = 0; id < ROUNDS; id++) {
      cluster.write(0, "INSERT INTO span VALUES (?, 1, 4)", id);
      cluster.write(0, "INSERT INTO pair VALUES (?, 1, 4)", id);
      cluster.write(0, "INSERT INTO path VALUES (?, '{\"a\": 1, \"b\": 2}', 'a')", id);
    }
    cluster.awaitConvergence();
    LOCAL_OBJECTS.forEach(sql -> cluster.write(NODES - 1, sql));
    cluster.run(STEP);
  }

  /// Each write is valid on its own node.
  private static void writeInIsolation(SimCluster cluster, int round, RandomGenerator random) {
    for (int node = 0; node < NODES; node++) {
      cluster.isolate(node);
      int id = round * NODES + node;
      int value = 2 + random.nextInt(2);
      boolean isFirst = node == round % NODES;
      int row = random.nextInt(4) == 0 ? random.nextInt(ROUNDS) : round;
      cluster.write(
          node,
          "INSERT INTO ticket (id, code, day) VALUES (?, ?, ?)",
          id,
          "00000000-0000-4000-8000-00000000000" + round,
          "2026-0" + value + "-1" + round);
      cluster.write(
          node, "UPDATE span SET " + (isFirst ? "lo" : "hi") + " = ? WHERE id = ?", value, row);
      cluster.write(
          node, "UPDATE pair SET " + (isFirst ? "a" : "b") + " = ? WHERE id = ?", value, row);
      cluster.write(
          node,
          "UPDATE path SET " + (isFirst ? "doc" : "name") + " = ? WHERE id = ?",
          isFirst ? "{\"a\": " + id + "}" : value == 2 ? "a" : "b",
          row);
      cluster.write(
          node,
          "INSERT INTO seat VALUES (?, ?, ?)",
          id,
          4 * round + value,
          "name " + (2 * round + random.nextInt(2)));
      cluster.write(node, "DELETE FROM seat WHERE id = ?", random.nextInt(ROUNDS * NODES));
      cluster.write(node, "INSERT INTO watched VALUES (?, ?)", id, random.nextInt(5));
    }
    runAndHeal(cluster);
  }

  private static void changeTablesInIsolation(SimCluster cluster) {
    for (int node = 0; node < NODES; node++) {
      cluster.isolate(node);
      cluster.write(
          node,
          "INSERT INTO ticket (id, code, day) VALUES (?, ?, ?)",
          -1 - node,
          "10000000-0000-4000-8000-00000000000" + node,
          "2027-01-1" + node);
    }
    cluster.write(0, "ALTER TABLE ticket ADD created timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP");
    cluster.write(
        0,
        "ALTER TABLE ticket ADD "
            + SqliteStore.RANDOM_COLUMN
            + " TEXT NOT NULL DEFAULT (hex(randomblob(16)))");
    cluster.write(0, "ALTER TABLE typed ALTER COLUMN v TYPE INT");
    cluster.write(1, "INSERT INTO typed VALUES (1, 'not a number')");
    cluster.write(1, "DELETE FROM span WHERE id = -1");
    runAndHeal(cluster);
  }

  private static void runAndHeal(SimCluster cluster) {
    cluster.run(STEP);
    for (int node = 0; node < NODES; node++) {
      cluster.heal(node);
    }
    cluster.run(STEP);
  }

  private static void check(SimCluster cluster, long seed) {
    for (int node = 0; node < NODES; node++) {
      for (String query : VIOLATIONS) {
        assertThat(cluster.query(node, query))
            .as("seed %d, node %d: %s", seed, node, query)
            .isEmpty();
      }
      for (String query : COMPARED) {
        assertThat(cluster.query(node, query))
            .as("seed %d, node %d: %s", seed, node, query)
            .isEqualTo(cluster.query(0, query));
      }
    }
    assertThat(
            cluster.query(
                NODES - 1, "SELECT id FROM watched WHERE n <= 1 EXCEPT SELECT id FROM seen"))
        .as("seed %d: rows for which the trigger did not run", seed)
        .isEmpty();
  }
}
