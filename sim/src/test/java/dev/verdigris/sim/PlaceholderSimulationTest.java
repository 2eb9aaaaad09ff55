package dev.verdigris.sim;

import static dev.verdigris.sim.DdlCluster.NODES;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs clusters under random faults in which rows lose a `smallint` value, while other clients
/// write and delete the very values that those rows would show as placeholders. All nodes must show
/// and hide the same rows.
class PlaceholderSimulationTest {
  private static final int ROUNDS = 6;

  /// The number of placeholders that a losing row tries.
  private static final int PLACEHOLDERS_PER_ROW = 100;

  /// The number of a row's placeholders that the random clients use. All of them are known only for
  /// the rows of the first round.
  private static final int TAKEN_MAX = 3;

  private static final String KEY = "id INTEGER PRIMARY KEY, n pg_int2 NOT NULL UNIQUE";

  /// Fails on a third of a row's placeholders, which other rows can nevertheless have as values.
  private static final String EXPRESSION =
      "g AS (iif(id > 0 AND n < 0 AND n % 3 = 0, NULL, 0)) NOT NULL";

  private static final List<String> TABLES = List.of("plain", "computed", "two_keys");

  /// The placeholders of the row that each node inserts in each round, by row ID.
  private static final Map<Integer, List<String>> PLACEHOLDERS = discoverPlaceholders();

  static LongStream seeds() {
    return DdlCluster.seeds(3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void allNodesShowAndHideTheSameRows(long seed) {
    try (var cluster = new DdlCluster(seed)) {
      createTables(cluster);
      for (int round = 0; round < ROUNDS; round++) {
        int current = round;
        cluster.beginFaults(1);
        cluster.inIsolation(node -> TABLES.forEach(table -> write(cluster, node, table, current)));
        cluster.sim.awaitConvergence();
        check(cluster);
        TABLES.forEach(table -> delete(cluster, cluster.random.nextInt(NODES), table));
        cluster.sim.awaitConvergence();
        check(cluster);
      }
    }
  }

  @Test
  void rowIsHiddenWhileAllItsPlaceholdersAreTaken() {
    try (var cluster = new DdlCluster(1)) {
      createTables(cluster);
      cluster.inIsolation(node -> {
        insert(cluster, node, "plain", rowId(0, node), List.of("0"));
        int rival = rowId(0, (node + 1) % NODES);
        insert(cluster, node, "plain", -1_000 * rival, requireNonNull(PLACEHOLDERS.get(rival)));
      });
      cluster.sim.awaitConvergence();
      check(cluster);
      assertThat(cluster.column(0, "SELECT id FROM plain WHERE id > 0")).hasSize(1);
    }
  }

  @Test
  void losingRowTakesItsFirstPlaceholderOnceThatIsFree() {
    try (var cluster = new DdlCluster(1)) {
      // The expression fails on the temporary placeholder of a row whose only one is taken.
      cluster.write(
          0, "CREATE TABLE bounded (" + KEY + ", m INT, g AS (iif(n < -32768, NULL, 0)) NOT NULL)");
      createTables(cluster);
      for (int round = 0; round < 2; round++) {
        int current = round;
        cluster.inIsolation(node -> {
          for (String table : List.of("plain", "computed", "bounded")) {
            if (node < 2) {
              insert(cluster, node, table, rowId(current, node), List.of("" + current));
            } else {
              insert(cluster, node, table, -2, List.of(first(current, 0), first(current, 1)));
            }
          }
        });
        cluster.sim.awaitConvergence();
        cluster.write(
            2,
            "DELETE FROM plain WHERE id < 0",
            "DELETE FROM computed WHERE id < 0",
            "DELETE FROM bounded WHERE id < 0",
            "DELETE FROM written");
        cluster.sim.awaitConvergence();
        for (int node = 0; node < 2; node++) {
          String missing =
              "SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM %%s WHERE id = %d AND n IN (%d, %s))"
                  .formatted(rowId(round, node), round, first(round, node));
          cluster.assertEmptyOnAllNodes(missing.formatted("plain"));
          cluster.assertEmptyOnAllNodes(missing.formatted("bounded"));
          cluster.assertEmptyOnAllNodes(
              missing.formatted("computed") + " AND " + first(round, node) + " % 3 <> 0");
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"AS (sqrt(n)) NOT NULL", "AS (ifnull(n, 0)) NOT NULL"})
  void newVirtualColumnGivesTheSamePlaceholdersBeforeAndAfterAConflict(String definition) {
    try (var cluster = new DdlCluster(1)) {
      cluster.write(0, "CREATE TABLE t (id INTEGER PRIMARY KEY, n INT UNIQUE)");
      cluster.sim.awaitConvergence();
      cluster.sim.isolate(0);
      cluster.sim.isolate(1);
      cluster.write(0, "ALTER TABLE t ADD g " + definition);
      cluster.write(1, "INSERT INTO t VALUES (1, 4)");
      cluster.write(2, "INSERT INTO t VALUES (2, 4)");
      cluster.sim.run(DdlCluster.STEP);
      cluster.sim.heal(1);
      cluster.sim.run(DdlCluster.STEP.multipliedBy(30));
      assertThat(cluster.sim.query(2, DdlCluster.CONFLICTS)).isNotEmpty();

      cluster.sim.heal(0);
      cluster.sim.awaitConvergence();

      cluster.assertSameOnAllNodes("SELECT * FROM t ORDER BY id");
      cluster.assertSameOnAllNodes(DdlCluster.CONFLICTS);
    }
  }

  /// Returns the first placeholder of the row that a node inserts in a round.
  private static String first(int round, int node) {
    return requireNonNull(PLACEHOLDERS.get(rowId(round, node))).getFirst();
  }

  private static void createTables(DdlCluster cluster) {
    cluster.write(
        0,
        "CREATE TABLE plain (" + KEY + ", m INT)",
        "CREATE TABLE computed (" + KEY + ", m INT, " + EXPRESSION + ")",
        "CREATE TABLE two_keys (" + KEY + ", m INT UNIQUE, " + EXPRESSION + ")",
        "CREATE TABLE written (tbl TEXT, id INT, n INT, PRIMARY KEY (tbl, id))");
    cluster.sim.awaitConvergence();
  }

  private static int rowId(int round, int node) {
    return 1 + round * NODES + node;
  }

  /// Inserts the round's value, and perhaps takes the first placeholders of another node's row.
  private static void write(DdlCluster cluster, int node, String table, int round) {
    insert(cluster, node, table, rowId(round, node), List.of(Integer.toString(round)));
    int rival = rowId(round, (node + 1) % NODES);
    List<String> values = requireNonNull(PLACEHOLDERS.get(rival));
    int count = cluster.random.nextInt(TAKEN_MAX + 1);
    for (int i = 0; i < count; i++) {
      insert(cluster, node, table, -1_000 * rival + i, values.subList(i, i + 1));
    }
  }

  private static void insert(
      DdlCluster cluster, int node, String table, int firstId, List<String> values) {
    String rows = "key + %d, value FROM json_each('%s')".formatted(firstId, values);
    cluster.write(
        node,
        "INSERT INTO %s (m, id, n) SELECT %d, %s"
            .formatted(table, cluster.random.nextInt(40), rows),
        "INSERT INTO written SELECT '%s', %s".formatted(table, rows));
  }

  private static void delete(DdlCluster cluster, int node, String table) {
    List<String> ids = cluster.column(node, "SELECT id FROM " + table + " ORDER BY id");
    if (!ids.isEmpty()) {
      String id = ids.get(cluster.random.nextInt(ids.size()));
      cluster.write(
          node,
          "DELETE FROM %s WHERE id = %s".formatted(table, id),
          "DELETE FROM written WHERE tbl = '%s' AND id = %s".formatted(table, id));
    }
  }

  private static void check(DdlCluster cluster) {
    cluster.assertEmptyOnAllNodes(DdlCluster.PARKED);
    cluster.assertSameOnAllNodes(DdlCluster.CONFLICTS);
    for (String table : TABLES) {
      cluster.assertSameOnAllNodes("SELECT id, n, m FROM " + table + " ORDER BY id");
      cluster.assertEmptyOnAllNodes("SELECT id FROM " + table + " WHERE n < -32768");
      // A row that does not show its value is listed.
      cluster.assertEmptyOnAllNodes(
          """
          SELECT id FROM written w WHERE tbl = '%1$s'
            AND NOT EXISTS (SELECT 1 FROM %1$s WHERE id = w.id AND n = w.n)
          EXCEPT SELECT key FROM verdigris_conflicts WHERE table_name = '%1$s'\
          """
              .formatted(table));
    }
    for (String table : List.of("plain", "computed")) {
      // With one unique key, every value is shown by a row that has written it.
      cluster.assertEmptyOnAllNodes(
          """
          SELECT n FROM written WHERE tbl = '%1$s'
          EXCEPT SELECT n FROM written JOIN %1$s USING (id, n) WHERE tbl = '%1$s'\
          """
              .formatted(table));
    }
  }

  /// Makes each row lose on a scratch replica, and takes its placeholders one after another.
  private static Map<Integer, List<String>> discoverPlaceholders() {
    var found = new TreeMap<Integer, List<String>>();
    var clock = new HybridClock(() -> 0);
    try (Replica writer = Replica.open(ReplicaConfig.memory(new ActorId(1, 1)), clock);
        Replica reader = Replica.open(ReplicaConfig.memory(new ActorId(1, 2)), clock)) {
      writer.applySchema(List.of("CREATE TABLE t (id INTEGER PRIMARY KEY, n INT)"));
      reader.applySchema(List.of("CREATE TABLE t (" + KEY + ")"));
      String series = "INSERT INTO t SELECT %s FROM generate_series(0, %d)";
      replicate(writer, reader, series.formatted("1000 + value, value", ROUNDS - 1));
      replicate(
          writer, reader, series.formatted("1 + value, value / " + NODES, ROUNDS * NODES - 1));
      for (int attempt = 0; attempt < PLACEHOLDERS_PER_ROW; attempt++) {
        if (attempt == TAKEN_MAX) {
          replicate(writer, reader, "DELETE FROM t WHERE id BETWEEN " + rowId(1, 0) + " AND 999");
        }
        var rows = new ArrayList<String>();
        for (List<@Nullable String> row :
            SqlAccess.query(reader, "SELECT id, n FROM t WHERE id BETWEEN 1 AND 999")) {
          int id = Integer.parseInt(requireNonNull(row.getFirst()));
          found.computeIfAbsent(id, _ -> new ArrayList<>()).add(requireNonNull(row.getLast()));
          rows.add("(%d, %s)".formatted(-1_000 * id - attempt, row.getLast()));
        }
        replicate(writer, reader, "INSERT INTO t VALUES " + String.join(", ", rows));
      }
    }
    return found;
  }

  private static void replicate(Replica from, Replica to, String sql) {
    Commit commit = requireNonNull(from.transact(session -> session.execute(sql)).commit());
    var changesets = new ArrayList<Changeset>();
    from.readVersion(commit.version(), changesets::add);
    to.apply(changesets);
  }
}
