package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs clusters under random faults while clients create, alter and drop tables during network
/// partitions. `-Dverdigris.sim.table-seeds=N` runs N seeds.
@Tag("long")
class DdlSimulationTest {
  /// Enough seeds that each rule broken by [ReplicationRulesTest] is detected in at least two.
  private static final int SEEDS = 40;

  private static final int NODES = 3;
  private static final String SCHEMA =
      "SELECT t.name, c.name, c.type, c.pk, c.dflt_value,"
          + " c.hidden, c.\"notnull\" FROM pragma_table_list t, pragma_table_xinfo(t.name) c"
          + " WHERE t.schema = 'main' AND t.type = 'table'"
          + " AND (t.name LIKE 'made%' OR t.name IN ('journal', 'member'))"
          + " AND t.name NOT LIKE '%\\_\\_vg%'"
          + " ESCAPE '\\' UNION ALL SELECT t.name, f.\"from\", f.\"table\", f.on_delete, 0, 0, 0"
          + " FROM sqlite_schema t, pragma_foreign_key_list(t.name) f WHERE t.type = 'table'"
          + " UNION ALL SELECT tbl_name, name, sql, 0, 0, 0, 0 FROM sqlite_schema"
          + " WHERE type = 'index' AND name LIKE 'by%' ORDER BY 1, 2";

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.table-seeds", SEEDS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allNodesEndWithTheSameTablesAndRows(long seed) {
    run(seed, BugInjection.NONE);
  }

  static void run(long seed, BugInjection bug) {
    try (var cluster =
        new SimCluster(
            SimConfig.swarm(NODES, seed).withClientDdl(), SmallLimits.protocols(seed), seed, bug)) {
      cluster.runWorkload(); // also compares the rows
      ConstraintConflictCheck.applyPendingActions(cluster, NODES);
      List<List<@Nullable String>> first = cluster.query(0, SCHEMA);
      for (int node = 1; node < NODES; node++) {
        assertThat(cluster.query(node, SCHEMA)).isEqualTo(first);
      }
      ConstraintConflictCheck.check(cluster, NODES);
      RenameCheck.check(cluster, NODES);
      for (String table : List.of("made0", "made1", "made2", "made3")) {
        checkRows(cluster, table);
      }
    }
  }

  /// Compares a table's rows with the columns sorted by name, because column order depends on the
  /// order in which a node received them.
  private static void checkRows(SimCluster cluster, String table) {
    String columns =
        cluster
            .query(
                0,
                "SELECT group_concat(name) FROM (SELECT name FROM "
                    + "pragma_table_xinfo('"
                    + table
                    + "') ORDER BY name)")
            .getFirst()
            .getFirst();
    if (columns != null) {
      String rows = "SELECT " + columns + " FROM " + table + " ORDER BY id";
      List<List<@Nullable String>> first = cluster.query(0, rows);
      for (int node = 1; node < NODES; node++) {
        assertThat(cluster.query(node, rows)).as("%s of node %d", table, node).isEqualTo(first);
      }
      assertThatCode(() -> cluster.query(0, "EXPLAIN INSERT INTO " + table + " DEFAULT VALUES"))
          .as("%s accepts inserts", table)
          .doesNotThrowAnyException();
    }
  }
}
