package dev.verdigris.sim.constraints;

import static dev.verdigris.sim.constraints.GeneratedTable.anyOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.constraints.UnorderedCluster.Fault;
import dev.verdigris.sim.constraints.UnorderedCluster.Node;
import dev.verdigris.sim.schedule.SeededRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Without concurrent writes, every node must end with the rows of one plain SQLite database.
///
/// One node writes at a time, after it has caught up. The others meanwhile receive any part of the
/// history in any order, and suffer faults. `-Dverdigris.sim.sequential-seeds=N` runs N seeds.
@Tag("long")
class SequentialWritesSimulationTest {
  private static final int STEPS = 30;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.sequential-seeds", 60));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyNodeEndsWithTheRowsOfPlainSqlite(long seed) throws SQLException {
    var seeded = new SeededRandom(seed);
    try (var oracle = new PlainSqlite();
        var cluster = new UnorderedCluster(seeded.stream("cluster"))) {
      try {
        run(oracle, cluster, seeded);
      } catch (Error | RuntimeException | SQLException e) {
        throw new AssertionError("seed " + seed + " failed after:\n" + cluster.trace(), e);
      }
    }
  }

  private static void run(PlainSqlite oracle, UnorderedCluster cluster, SeededRandom seeded)
      throws SQLException {
    RandomGenerator random = seeded.stream("faults");
    List<Fault> faults = Stream.of(Fault.values()).filter(_ -> random.nextBoolean()).toList();
    var history = new GeneratedHistory(oracle, seeded.stream("history"));
    Node writer = cluster.nodes.getFirst();
    runOnBoth(oracle, writer, history.createSchema());

    for (int step = 0; step < STEPS; step++) {
      if (random.nextInt(4) == 0) {
        writer = anyOf(writer.peers(), random);
        catchUpAndCompare(writer, oracle, history);
      }
      for (List<String> transaction : history.next()) {
        runOnBoth(oracle, writer, transaction);
      }
      for (int deliveries = random.nextInt(3); deliveries > 0; deliveries--) {
        anyOf(writer.peers(), random).receiveSome();
      }
      if (!faults.isEmpty() && random.nextInt(4) == 0) {
        Fault fault = anyOf(faults, random);
        boolean isJoin = fault == Fault.JOIN_EMPTY || fault == Fault.JOIN_BY_SNAPSHOT;
        anyOf(isJoin ? writer.peers() : cluster.nodes, random).inject(fault);
      }
    }

    for (Node node : cluster.nodes) {
      catchUpAndCompare(node, oracle, history);
    }
    assertThat(cluster.actionCommits()).as("constraint actions after a merge").isZero();
  }

  private static void runOnBoth(PlainSqlite oracle, Node writer, List<String> transaction)
      throws SQLException {
    assertThat(writer.transact(transaction))
        .as("whether the transaction commits")
        .isEqualTo(oracle.transact(transaction));
  }

  private static void catchUpAndCompare(Node node, PlainSqlite oracle, GeneratedHistory history)
      throws SQLException {
    node.catchUp();
    node.transact(history.replaceTriggers());
    for (String table : oracle.texts("SELECT name FROM sqlite_schema WHERE type = 'table'")) {
      String columns =
          "SELECT 'quote(' || name || ')' FROM pragma_table_xinfo('" + table + "') ORDER BY name";
      assertThat(node.texts(columns))
          .as("columns of %s on %s", table, node)
          .isEqualTo(oracle.texts(columns));
      String rows =
          "SELECT concat_ws(' ', %s) FROM %s ORDER BY 1"
              .formatted(String.join(", ", oracle.texts(columns)), table);
      assertThat(node.texts(rows)).as("%s on %s", rows, node).isEqualTo(oracle.texts(rows));
    }
  }
}
