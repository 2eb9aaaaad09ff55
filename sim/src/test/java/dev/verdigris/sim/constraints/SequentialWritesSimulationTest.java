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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Without concurrent writes, every node must end with the rows of one plain SQLite database.
///
/// One node writes at a time, after it has caught up. The others meanwhile receive any part of the
/// history in any order, and suffer faults. `-Dverdigris.sim.sequential-seeds=N` runs N seeds.
@Tag("long")
class SequentialWritesSimulationTest {
  private static final int STEPS = 30;
  private static final String TABLES =
      "SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY rowid";
  private static final long SEED_THAT_DEPENDS_ON_TABLE_ORDER = 104_299;

  static LongStream seeds() {
    return LongStream.concat(
        LongStream.rangeClosed(1, Long.getLong("verdigris.sim.sequential-seeds", 60)),
        LongStream.of(SEED_THAT_DEPENDS_ON_TABLE_ORDER));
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
    byte[] before = oracle.save();
    boolean commits = writer.transact(transaction);
    if (commits == oracle.transact(transaction)) {
      return;
    }
    // The only accepted cause is the one that the next test shows, and SQLite must reproduce it.
    oracle.restore(before);
    assertThat(oracle.texts("PRAGMA foreign_key_check"))
        .as("orphans that could explain why only %s commits", commits ? writer : "SQLite")
        .isNotEmpty();
    oracle.reorderTables(writer.texts(TABLES));
    assertThat(commits)
        .as("whether the transaction commits")
        .isEqualTo(oracle.transact(transaction));
  }

  /// SQLite counts deferred violations. A new parent lowers the count by its children, also by older
  /// orphans that were never counted, and SQLite skips the remaining child tables at a count of 0.
  /// The order of tables differs between nodes, which makes this a documented difference.
  @ParameterizedTest
  @CsvSource({"a, b, false", "b, a, true"})
  void plainSqliteWithOrphansDependsOnTheOrderOfTables(String first, String second, boolean commits)
      throws SQLException {
    String child = "CREATE TABLE %s (p REFERENCES parent DEFERRABLE INITIALLY DEFERRED)";
    try (var sqlite = new PlainSqlite()) {
      sqlite.transact(
          List.of(
              PlainSqlite.FOREIGN_KEYS_OFF,
              "CREATE TABLE parent (id INTEGER PRIMARY KEY)",
              child.formatted(first),
              child.formatted(second),
              "INSERT INTO b VALUES (1), (1)"));

      assertThat(
              sqlite.transact(List.of("INSERT INTO a VALUES (1)", "INSERT INTO parent VALUES (1)")))
          .isEqualTo(commits);
    }
  }

  private static void catchUpAndCompare(Node node, PlainSqlite oracle, GeneratedHistory history)
      throws SQLException {
    node.catchUp();
    node.transact(history.replaceTriggers());
    for (String table : oracle.texts(TABLES)) {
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
