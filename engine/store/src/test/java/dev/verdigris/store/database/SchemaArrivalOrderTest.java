package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReorderedCluster.deliver;
import static dev.verdigris.store.database.ReorderedCluster.permutations;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.database.ReorderedCluster.Transaction;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests DDL that arrives out of order, or after writes that other nodes made concurrently.
class SchemaArrivalOrderTest {
  private static final String NAMES =
      "SELECT t.name || '.' || c.name FROM sqlite_schema t, pragma_table_info(t.name) c WHERE"
          + " t.type = 'table' AND t.name NOT GLOB '*__vg_*' AND t.name NOT GLOB 'verdigris_*'"
          + " AND NOT c.pk ORDER BY 1";

  private final ReorderedCluster cluster = new ReorderedCluster();
  private final Replica a = cluster.add();
  private final Replica b = cluster.add();
  private final Transaction creation =
      cluster.run(
          a,
          "CREATE TABLE t(id int PRIMARY KEY, x TEXT)",
          "INSERT INTO t VALUES (1, '1'), (2, '2')");

  SchemaArrivalOrderTest() {
    deliver(creation, b);
  }

  @AfterEach
  void checkAndClose() {
    cluster.close();
  }

  /// A drop deletes all rows, so it is much larger than the creation that follows it.
  @Test
  void writeGoesToRecreatedTableBeforeTheDropArrives() {
    cluster.run(a, "DROP TABLE t");
    assertThat(deliver(cluster.run(a, "CREATE TABLE t(id int PRIMARY KEY, x TEXT)"), b)).isEmpty();
    assertThat(text(b, NAMES)).isEqualTo("t.x");
    cluster.run(b, "INSERT INTO t VALUES (3, 'kept')");
    cluster.assertAfterSync("SELECT * FROM t", "3,kept");
  }

  @Test
  void recreatedTableNeverLooksConcurrent() {
    assertNeverConcurrent(
        "t.z",
        "DROP TABLE t",
        "CREATE TABLE t(id int PRIMARY KEY, y)",
        "DROP TABLE t",
        "CREATE TABLE t(id int PRIMARY KEY, z)");
  }

  @Test
  void nameOfRenamedTableCanBeReused() {
    assertNeverConcurrent(
        "old.x t.y", "ALTER TABLE t RENAME TO old", "CREATE TABLE t(id int PRIMARY KEY, y)");
  }

  @Test
  void tableCanBeRenamedOntoDroppedOne() {
    assertNeverConcurrent(
        "t.y",
        "CREATE TABLE copy(id int PRIMARY KEY, y)",
        "DROP TABLE t",
        "ALTER TABLE copy RENAME TO t");
  }

  @Test
  void namesOfColumnsCanBeReused() {
    assertNeverConcurrent(
        "t.old t.x",
        "ALTER TABLE t RENAME x TO old",
        "ALTER TABLE t ADD COLUMN x int",
        "ALTER TABLE t DROP COLUMN x",
        "ALTER TABLE t ADD COLUMN x BLOB");
  }

  /// Runs the statements on one node, and checks every state in every order of arrival.
  private void assertNeverConcurrent(String finalNames, String... statements) {
    List<Transaction> transactions =
        List.of(statements).stream().map(sql -> cluster.run(a, sql)).toList();
    for (List<Transaction> order : permutations(transactions)) {
      cluster.withObserver(observer -> {
        deliver(creation, observer);
        for (Transaction transaction : order) {
          assertThat(deliver(transaction, observer)).as("%s", order).isEmpty();
          assertThat(text(observer, NAMES)).as("%s", order).doesNotContain("_2");
        }
        assertThat(text(observer, NAMES)).as("%s", order).isEqualTo(finalNames);
      });
    }
  }

  @Test
  void typeChangeKeepsConcurrentWrites() {
    cluster.assertInEveryOrder(
        creation,
        List.of(
            cluster.run(
                a,
                "ALTER TABLE t ALTER COLUMN x TYPE int",
                "ALTER TABLE t ALTER COLUMN id TYPE bigint"),
            cluster.run(b, "UPDATE t SET x = '0' WHERE id = 1"),
            cluster.run(b, "DELETE FROM t WHERE id = 2", "INSERT INTO t VALUES (3, '3')")),
        "SELECT id, x, typeof(x) FROM t ORDER BY id",
        "1,0,integer 3,3,integer");
  }
}
