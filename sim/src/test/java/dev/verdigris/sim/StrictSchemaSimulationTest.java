package dev.verdigris.sim;

import static dev.verdigris.sim.DdlCluster.NODES;
import static dev.verdigris.sim.DdlCluster.STEP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.LocalSession;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs clusters under random faults with a schema that rejects many merged rows: constraints,
/// expressions, strict types, triggers and local foreign keys. No version may be parked, and all
/// nodes must show the same valid values.
class StrictSchemaSimulationTest {
  private static final int ROUNDS = 6;

  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE ticket (id INTEGER PRIMARY KEY, code uuid NOT NULL UNIQUE, day date NOT"
              + " NULL UNIQUE)",
          "CREATE TABLE span (id INTEGER PRIMARY KEY, lo INT, hi INT, CHECK (lo <= hi))",
          "CREATE TABLE pair (id INTEGER PRIMARY KEY, a INT, b INT, differs AS (nullif(a, b)) NOT"
              + " NULL ON CONFLICT IGNORE)",
          "CREATE TABLE path (id INTEGER PRIMARY KEY, doc TEXT, name TEXT, found AS (doc ->> name)"
              + " NOT NULL)",
          "CREATE TABLE seat (id INTEGER PRIMARY KEY, n INT UNIQUE, name TEXT UNIQUE, root AS"
              + " (sqrt(n)) NOT NULL)",
          "CREATE TABLE profile (id INTEGER PRIMARY KEY, doc json UNIQUE, body TEXT UNIQUE, zones"
              + " AS ((doc ->> 'zone') + (body ->> 'zone')) NOT NULL)",
          "CREATE TABLE indexed_later (id INTEGER PRIMARY KEY, doc TEXT)",
          "CREATE TABLE rebuilt (id INTEGER PRIMARY KEY, n INT)",
          "CREATE TABLE checked (id INTEGER PRIMARY KEY, n INT)",
          "CREATE TABLE widened (id INTEGER PRIMARY KEY, k INT)",
          "CREATE TABLE typed (id INTEGER PRIMARY KEY, v TEXT) STRICT",
          "CREATE TABLE watched (id INTEGER PRIMARY KEY, n INT)");

  /// What only the last node has. Each value of `n` from 1 to 5 fails in another way.
  private static final List<String> LOCAL_OBJECTS =
      List.of(
          "CREATE TABLE seen (id NOT NULL)",
          "CREATE TABLE pin (id REFERENCES span)",
          "INSERT INTO pin VALUES (-1)",
          "CREATE TABLE tie (id NOT NULL REFERENCES span ON DELETE SET NULL)",
          "INSERT INTO tie VALUES (-2)",
          "CREATE TABLE known (id UNIQUE)",
          "CREATE TABLE deferred_log (id REFERENCES known (id) DEFERRABLE INITIALLY DEFERRED)",
          "CREATE TRIGGER idle AFTER UPDATE ON pair BEGIN SELECT 1; END",
          """
          CREATE TRIGGER audit AFTER INSERT ON watched BEGIN
            SELECT RAISE(ABORT, 'one') WHERE NEW.n = 1;
            INSERT INTO seen SELECT NULL WHERE NEW.n = 2;
            INSERT OR FAIL INTO seen SELECT NULL WHERE NEW.n = 3;
            INSERT OR ROLLBACK INTO seen SELECT NULL WHERE NEW.n = 4;
            INSERT INTO deferred_log SELECT NEW.id WHERE NEW.n = 5;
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
          "SELECT * FROM profile ORDER BY id",
          "SELECT * FROM indexed_later ORDER BY id",
          "SELECT * FROM rebuilt ORDER BY id",
          "SELECT * FROM widened ORDER BY id",
          "SELECT name FROM pragma_index_list('indexed_later')",
          "SELECT * FROM typed ORDER BY id",
          "SELECT * FROM watched ORDER BY id",
          DdlCluster.CONFLICTS);

  /// Each of these returns the rows that are wrong.
  private static final List<String> VIOLATIONS =
      List.of(
          DdlCluster.PARKED,
          "SELECT key FROM verdigris_conflicts WHERE table_name = 'profile' AND kind <> 'unique'",
          "SELECT 1 EXCEPT SELECT key FROM verdigris_conflicts WHERE table_name = 'checked'",
          "SELECT code FROM ticket WHERE code NOT GLOB '????????-????-????-????-????????????'",
          "SELECT day FROM ticket WHERE day IS NOT date(day)",
          "SELECT created FROM ticket WHERE created IS NOT datetime(created) OR created <"
              + " '2000-01-01'",
          "SELECT token FROM ticket GROUP BY token HAVING count(*) > 1 OR length(token) <> 32");

  static LongStream seeds() {
    return DdlCluster.seeds(3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void allNodesEndWithTheSameValidRows(long seed) {
    try (var cluster = new DdlCluster(seed)) {
      createTables(cluster.sim);
      cluster.beginFaults(ROUNDS);
      for (int round = 0; round < ROUNDS; round++) {
        int current = round;
        cluster.inIsolation(node -> writeRows(cluster.sim, node, current, cluster.random));
      }
      cluster.sim.awaitConvergence();
      cluster.inIsolation(node -> changeTables(cluster.sim, node));
      cluster.sim.awaitConvergence();
      addColumnAndExpression(cluster);
      cluster.sim.awaitConvergence();
      cluster.sim.runWhileVerifying(STEP);
      VIOLATIONS.forEach(cluster::assertEmptyOnAllNodes);
      COMPARED.forEach(cluster::assertSameOnAllNodes);
      assertThat(
              cluster.column(
                  NODES - 1, "SELECT id FROM watched WHERE n <= 1 EXCEPT SELECT id FROM seen"))
          .as("seed %d: rows for which the trigger did not run", seed)
          .isEmpty();
    }
  }

  @Test
  void randomDefaultReachesTheRowsOfANodeThatIsGone() {
    try (var cluster = new DdlCluster(1)) {
      cluster.write(
          1,
          "CREATE TABLE account (id INTEGER PRIMARY KEY)",
          "INSERT INTO account VALUES (1), (2)");
      cluster.sim.awaitConvergence();
      cluster.sim.crash(1);
      cluster.write(
          0, "ALTER TABLE account ADD secret TEXT NOT NULL DEFAULT (hex(randomblob(16)))");
      cluster.sim.awaitConvergence();
      assertThat(cluster.column(2, "SELECT DISTINCT secret FROM account")).hasSize(2);
    }
  }

  @Test
  void columnOfASchemaFileGetsOneComputedDefaultPerRow() {
    String table = "CREATE TABLE account (id INTEGER PRIMARY KEY%s)";
    String column = ", secret TEXT NOT NULL DEFAULT (hex(randomblob(16)))";
    try (var cluster = new DdlCluster(1)) {
      cluster.inIsolation(node -> {
        cluster.sim.loadSchemaFiles(node, table.formatted(""));
        cluster.write(node, "INSERT INTO account VALUES (" + node + ")");
      });
      cluster.sim.awaitConvergence();
      cluster.inIsolation(node -> cluster.sim.loadSchemaFiles(node, table.formatted(column)));
      cluster.sim.awaitConvergence();
      String secrets = "SELECT DISTINCT secret FROM account ORDER BY id";
      assertThat(cluster.column(0, secrets)).hasSize(NODES);
      cluster.assertSameOnAllNodes(secrets);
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
    TABLES.forEach(sql -> cluster.write(0, sql));
    cluster.write(0, "INSERT INTO span VALUES (-1, 0, 0), (-2, 0, 0)");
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
  private static void writeRows(SimCluster cluster, int node, int round, RandomGenerator random) {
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
    String doc = "{\"zone\": " + round + "}";
    cluster.write(node, "INSERT INTO profile VALUES (?, ?, ?)", id, doc, doc);
    cluster.write(node, "INSERT INTO watched VALUES (?, ?)", id, (id + round) % 6);
  }

  /// The first node changes the schema, while the second writes rows that do not fit it.
  private static void changeTables(SimCluster cluster, int node) {
    cluster.write(
        node,
        "INSERT INTO ticket (id, code, day) VALUES (?, ?, ?)",
        -1 - node,
        "10000000-0000-4000-8000-00000000000" + node,
        "2027-01-1" + node);
    List<String> statements =
        switch (node) {
          case 0 ->
              List.of(
                  "ALTER TABLE ticket ADD created timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP",
                  "ALTER TABLE ticket ADD "
                      + FaultyStore.RANDOM_COLUMN
                      + " TEXT NOT NULL DEFAULT (hex(randomblob(16)))",
                  "ALTER TABLE typed ALTER COLUMN v TYPE INT",
                  "CREATE INDEX by_zone ON indexed_later (doc ->> 'zone')",
                  "ALTER TABLE rebuilt ADD root AS (sqrt(n)) STORED NOT NULL",
                  "ALTER TABLE checked ADD CHECK (n < 10)");
          case 1 ->
              List.of(
                  "INSERT INTO typed VALUES (1, 'not a number')",
                  "INSERT INTO indexed_later VALUES (1, 'not JSON')",
                  "INSERT INTO rebuilt VALUES (1, -4), (2, 16)",
                  "INSERT INTO checked VALUES (1, 16)",
                  "DELETE FROM span WHERE id = -1",
                  "DELETE FROM span WHERE id = -2");
          default -> List.of();
        };
    statements.forEach(sql -> cluster.write(node, sql));
  }

  /// The last node receives a column together with a value on which a later expression fails.
  private static void addColumnAndExpression(DdlCluster cluster) {
    cluster.sim.isolate(NODES - 1);
    cluster.write(0, "ALTER TABLE widened ADD n INT DEFAULT 1");
    cluster.sim.run(STEP);
    cluster.sim.isolate(0);
    cluster.write(0, "ALTER TABLE widened ADD root AS (sqrt(n)) NOT NULL");
    cluster.write(1, "INSERT INTO widened (id, n) VALUES (1, -9)");
    cluster.sim.run(STEP);
    cluster.sim.heal(0);
    cluster.sim.run(STEP.multipliedBy(30));
    cluster.sim.heal(NODES - 1);
  }
}
