package dev.verdigris.sim;

import static dev.verdigris.sim.DdlCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs clusters under random faults in which `item` gets its primary key while other nodes write
/// to it. Each transaction makes the same change to `mirror`, which has had that key from the start,
/// so the two tables must end with the same rows.
@Tag("long")
class DeclaredKeySimulationTest {
  private static final int ROUNDS = 4;
  private static final int INITIAL_ROWS = 12;
  private static final String KEYLESS = " (id INT, name TEXT, vg_row_id INTEGER PRIMARY KEY)";
  private static final String ADD_KEY = "ALTER TABLE item ADD PRIMARY KEY (id)";
  private static final String CREATE_MIRROR = "CREATE TABLE mirror (id INT PRIMARY KEY, name TEXT)";

  private static final String DEFINITIONS =
      "SELECT t.name, c.name, c.\"notnull\", (SELECT count(*) FROM pragma_index_list(t.name)) FROM"
          + " sqlite_schema t, pragma_table_info(t.name) c WHERE t.name IN ('item', 'narrowed',"
          + " 'numbered') ORDER BY 1, 2";

  private static final String ORPHANS =
      "SELECT id FROM part WHERE item NOT IN (SELECT id FROM item)";
  private static final String LISTED = "SELECT key FROM verdigris_conflicts";

  static LongStream seeds() {
    return DdlCluster.seeds(3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void addedKeyLosesNoWrite(long seed) {
    try (var cluster = new DdlCluster(seed)) {
      cluster.write(
          0,
          "CREATE TABLE item" + KEYLESS,
          "CREATE TABLE narrowed" + KEYLESS,
          "CREATE TABLE numbered" + KEYLESS,
          CREATE_MIRROR);
      writeBoth(
          cluster,
          0,
          "INSERT INTO %s (id) SELECT value FROM generate_series(1, " + INITIAL_ROWS + ")");
      cluster.sim.awaitConvergence();

      cluster.inIsolation(node -> addKeys(cluster, node));
      cluster.beginFaults(ROUNDS);
      for (int round = 1; round <= ROUNDS; round++) {
        int firstId = INITIAL_ROWS + 1 + round * NODES;
        cluster.inIsolation(node -> writeRows(cluster, node, firstId + node));
      }
      cluster.sim.awaitConvergence();
      orphanChildren(cluster);
      cluster.sim.awaitConvergence();
      check(cluster);
    }
  }

  @Test
  void workloadChangesBothTablesOrNeitherIfUpdateOvertakesInsert() {
    try (var cluster = new DdlCluster(1)) {
      cluster.write(0, "CREATE TABLE item" + KEYLESS, ADD_KEY, CREATE_MIRROR);
      writeBoth(cluster, 0, "INSERT INTO %s (id) VALUES (1), (2)");
      cluster.sim.awaitConvergence();
      cluster.sim.isolate(0);
      writeBoth(cluster, 0, "INSERT INTO %s (id) VALUES (3)");
      cluster.sim.run(DdlCluster.STEP);
      cluster.sim.heal(0);
      changeRow(cluster, 0, "UPDATE %s SET name = 'early'", 3);
      String early = "SELECT id FROM item WHERE name = 'early'";
      for (int millis = 0; millis < 5_000 && cluster.column(1, early).isEmpty(); millis++) {
        cluster.sim.run(Duration.ofMillis(1));
      }
      cluster.sim.isolate(1);
      assertThat(cluster.column(1, early))
          .as("the key before the insert arrives")
          .containsExactly("0");

      changeRow(cluster, 1, "UPDATE %s SET name = 'late'", 0);
      changeRow(cluster, 1, "UPDATE %s SET name = 'late'", 1);
      changeRow(cluster, 1, "DELETE FROM %s", 2);
      changeRow(cluster, 1, "DELETE FROM %s", 3);
      cluster.sim.run(DdlCluster.STEP);
      cluster.sim.heal(1);
      cluster.sim.awaitConvergence();

      String rows = "SELECT id || ' ' || name FROM %s ORDER BY id";
      assertThat(cluster.column(0, rows.formatted("item")))
          .isEqualTo(cluster.column(0, rows.formatted("mirror")))
          .containsExactly("1 late", "3 early");
    }
  }

  private static void addKeys(DdlCluster cluster, int node) {
    writeRows(cluster, node, INITIAL_ROWS + 1 + node);
    cluster.write(node, "INSERT INTO numbered (id) VALUES (1), (2)");
    if (node == 0) {
      cluster.write(node, ADD_KEY);
      cluster.write(node, "ALTER TABLE narrowed ADD PRIMARY KEY (id)");
      cluster.write(
          node, "ALTER TABLE numbered ADD " + FaultyStore.RANDOM_COLUMN + " INTEGER PRIMARY KEY");
    } else if (node == 1) {
      cluster.write(node, "ALTER TABLE narrowed DROP id");
    } else if (cluster.random.nextBoolean()) {
      cluster.write(node, ADD_KEY);
    }
  }

  private static void writeRows(DdlCluster cluster, int node, int newId) {
    writeBoth(cluster, node, "INSERT INTO %s (id, name) VALUES (" + newId + ", 'inserted')");
    changeRow(
        cluster, node, "UPDATE %s SET name = 'with " + newId + "'", cluster.random.nextInt(newId));
    if (cluster.random.nextBoolean()) {
      changeRow(cluster, node, "DELETE FROM %s", cluster.random.nextInt(newId));
    }
  }

  /// Updates or deletes a row only if both tables show it under `id`. They can differ while versions
  /// are in transit, because `item.id` is a cell. An update that overtakes the insert lacks that cell,
  /// and an insert whose `name` was overwritten has no other.
  private static void changeRow(DdlCluster cluster, int node, String sql, int id) {
    String statement = sql + " WHERE id = " + id;
    cluster.write(
        node,
        statement.formatted("item") + " AND id IN (SELECT id FROM mirror)",
        statement.formatted("mirror") + " AND changes() > 0");
  }

  private static void writeBoth(DdlCluster cluster, int node, String sql) {
    cluster.write(node, sql.formatted("item"), sql.formatted("mirror"));
  }

  /// One node adds children to two rows, while the others delete one and change the key of the other.
  private static void orphanChildren(DdlCluster cluster) {
    cluster.write(0, "CREATE TABLE part (id INT PRIMARY KEY, item INT REFERENCES item)");
    writeBoth(cluster, 0, "INSERT INTO %s (id) VALUES (-1), (-2)");
    cluster.sim.awaitConvergence();
    cluster.inIsolation(node -> {
      switch (node) {
        case 0 -> cluster.write(node, "INSERT INTO part VALUES (-1, -1), (-2, -2)");
        case 1 -> writeBoth(cluster, node, "DELETE FROM %s WHERE id = -1");
        default -> writeBoth(cluster, node, "UPDATE %s SET id = -3 WHERE id = -2");
      }
    });
  }

  private static void check(DdlCluster cluster) {
    cluster.assertEmptyOnAllNodes(DdlCluster.PARKED);
    cluster.assertEmptyOnAllNodes("SELECT * FROM mirror EXCEPT SELECT id, name FROM item");
    cluster.assertEmptyOnAllNodes("SELECT id, name FROM item EXCEPT SELECT * FROM mirror");
    cluster.assertSameOnAllNodes(DEFINITIONS);
    cluster.assertEmptyOnAllNodes(ORPHANS + " EXCEPT " + LISTED);
    cluster.assertEmptyOnAllNodes(LISTED + " EXCEPT " + ORPHANS);
    assertThat(cluster.column(0, ORPHANS)).containsExactlyInAnyOrder("-1", "-2");
    String tokens = "SELECT DISTINCT " + FaultyStore.RANDOM_COLUMN + " FROM numbered ORDER BY 1";
    cluster.assertSameOnAllNodes(tokens);
    assertThat(cluster.column(0, tokens)).hasSize(2 * NODES).doesNotContain("0");
  }
}
