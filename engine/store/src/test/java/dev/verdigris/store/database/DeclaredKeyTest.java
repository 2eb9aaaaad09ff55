package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReorderedCluster.deliver;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.store.database.ReorderedCluster.Transaction;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `ADD PRIMARY KEY` on a table with a hidden key while other nodes write to it.
class DeclaredKeyTest {
  private static final String ADD_KEY = "ALTER TABLE t ADD PRIMARY KEY (id)";
  private static final String ROWS = "SELECT id, name FROM t ORDER BY name";
  private static final String ORPHANS =
      "SELECT key, value FROM verdigris_conflicts WHERE kind = 'reference' ORDER BY key";

  private final ReorderedCluster cluster = new ReorderedCluster();
  private final Replica a = cluster.add();
  private final Replica b = cluster.add();
  private final Transaction creation =
      cluster.run(
          a,
          "CREATE TABLE t(id int, name TEXT, vg_row_id INTEGER PRIMARY KEY)",
          "INSERT INTO t(id, name) VALUES (1, 'a'), (2, 'b'), (3, 'c')");

  DeclaredKeyTest() {
    deliver(creation, b);
  }

  @AfterEach
  void checkAndClose() {
    cluster.close();
  }

  @Test
  @Tag("long")
  void concurrentWritesFollowTheirRowsInEveryOrder() {
    cluster.assertInEveryOrder(
        creation,
        List.of(
            cluster.run(a, ADD_KEY),
            cluster.run(a, "UPDATE t SET name = 'c2' WHERE id = 3"),
            cluster.run(
                b, "UPDATE t SET name = 'a2' WHERE id = 1", "UPDATE t SET id = 30 WHERE id = 3"),
            cluster.run(
                b, "DELETE FROM t WHERE id = 2", "INSERT INTO t(id, name) VALUES (4, 'd')")),
        ROWS,
        "1,a2 30,c2 4,d");
    cluster.add();
    cluster.assertAfterSync(ROWS, "1,a2 30,c2 4,d");
    assertThatThrownBy(() -> cluster.run(b, "INSERT INTO t(id) VALUES (4)"))
        .hasMessageContaining("UNIQUE constraint failed: t.id");
    assertThatThrownBy(() -> cluster.run(b, "INSERT INTO t(name) VALUES ('e')"))
        .hasMessageContaining("NOT NULL constraint failed: t.id");
  }

  @Test
  void twoNodesAddTheKeyAndKeepTheirWrites() {
    cluster.assertInEveryOrder(
        creation,
        List.of(
            cluster.run(a, "DELETE FROM t WHERE id = 2", ADD_KEY),
            cluster.run(b, "UPDATE t SET name = 'A' WHERE id = 1"),
            cluster.run(b, ADD_KEY)),
        ROWS,
        "1,A 3,c");
  }

  @Test
  void twoNodesAddDifferentKeysAndKeepTheirWrites() {
    cluster.assertInEveryOrder(
        creation,
        List.of(
            cluster.run(a, ADD_KEY, "DELETE FROM t WHERE id = 2"),
            cluster.run(
                b, "ALTER TABLE t ADD PRIMARY KEY (name)", "UPDATE t SET id = 0 WHERE id = 1")),
        ROWS,
        "0,a 3,c");
  }

  @Test
  void keyIsOmittedIfItsColumnIsDroppedConcurrently() {
    cluster.assertInEveryOrder(
        creation,
        List.of(
            cluster.run(a, ADD_KEY),
            cluster.run(
                b, "ALTER TABLE t DROP COLUMN id", "UPDATE t SET name = 'A' WHERE name = 'a'")),
        "SELECT name, (SELECT count(*) FROM pragma_table_info('t')) FROM t ORDER BY name",
        "A,2 b,2 c,2");
  }

  @Test
  void writeSurvivesItsNodeAndReachesCopyOfDatabase() {
    Transaction late =
        cluster.run(b, "UPDATE t SET name = 'A' WHERE id = 1", "DELETE FROM t WHERE id = 2");
    cluster.run(a, ADD_KEY);
    Replica copy = cluster.addCopyOf(a);
    deliver(late, copy);
    assertThat(text(copy, ROWS)).isEqualTo("1,A 3,c");
  }

  @Test
  void concurrentRowsThatViolateTheKeyAreKept() {
    cluster.assertInEveryOrder(
        creation,
        List.of(
            cluster.run(a, ADD_KEY),
            cluster.run(b, "INSERT INTO t(id, name) VALUES (1, 'duplicate')"),
            cluster.run(b, "INSERT INTO t(name) VALUES ('null 1'), ('null 2')")),
        "SELECT name, sign(id), (SELECT count(*) FROM verdigris_conflicts c WHERE c.key ="
            + " vg_row_id) FROM t ORDER BY name",
        "a,1,0 b,1,0 c,1,0 duplicate,-1,1 null 1,0,0 null 2,-1,1");
  }

  @Test
  void rowShowsEmptyKeyUntilItsInsertArrives() {
    deliver(cluster.run(a, ADD_KEY), b);
    cluster.run(a, "INSERT INTO t(id, name) VALUES (4, 'd')");
    deliver(cluster.run(a, "UPDATE t SET name = 'd2' WHERE id = 4"), b);
    assertThat(text(b, ROWS)).isEqualTo("1,a 2,b 3,c 0,d2");
    cluster.run(b, "DELETE FROM t WHERE id = 4", "UPDATE t SET name = 'd3' WHERE id = 0");
    cluster.assertAfterSync(ROWS, "1,a 2,b 3,c 4,d3");
  }

  @Test
  void addedKeyColumnGetsOneValuePerRow() {
    Replica c = cluster.add();
    cluster.run(
        b,
        "INSERT INTO t(id, name) VALUES (4, 'd'), (5, 'e')",
        "UPDATE t SET name = 'A' WHERE id = 1");
    cluster.run(a, "ALTER TABLE t ADD COLUMN k INTEGER PRIMARY KEY CONSTRAINT __vg_32_bits");
    cluster.sync();
    cluster.run(c, "INSERT INTO t(id, name) VALUES (6, 'f')");
    cluster.assertAfterSync(
        "SELECT group_concat(name, '' ORDER BY id), count(DISTINCT k), min(k) > 1000, max(k) < 1 <<"
            + " 31, min(vg_row_id) > 1 << 31 FROM t",
        "Abcdef,6,1,1,1");
    cluster.assertAfterSync("SELECT * FROM verdigris_conflicts", "");
  }

  @Test
  void existingRowsMustSatisfyTheKey() {
    cluster.run(a, "INSERT INTO t(id, name) VALUES (1, 'd')");
    assertThatThrownBy(() -> cluster.run(a, ADD_KEY))
        .hasMessageContaining("the same id as another row");
    cluster.run(a, "UPDATE t SET id = NULL WHERE name = 'd'");
    assertThatThrownBy(() -> cluster.run(a, ADD_KEY)).hasMessageContaining("'id' is NOT NULL");
    cluster.assertAfterSync(ROWS, "1,a 2,b 3,c null,d");
  }

  @Test
  void keyCannotBeChanged() {
    cluster.run(a, ADD_KEY);
    assertThatThrownBy(() -> cluster.run(a, "ALTER TABLE t ADD PRIMARY KEY (name)"))
        .hasMessageContaining("more than one primary key");
    assertThatThrownBy(() -> cluster.run(a, "ALTER TABLE t DROP CONSTRAINT t_pkey"))
        .hasMessageContaining("cannot drop the primary key of table 't'");
  }

  @Test
  @Tag("long")
  void foreignKeyReferencesTheDeclaredKeyInEveryOrder() {
    String child = "CREATE TABLE child(id int PRIMARY KEY, t int REFERENCES t)";
    assertThatThrownBy(() -> cluster.run(a, child)).hasMessageContaining("has no primary key");
    cluster.assertInEveryOrder(
        creation,
        List.of(
            cluster.run(a, ADD_KEY),
            cluster.run(a, "INSERT INTO t(id, name) VALUES (4, 'd')"),
            cluster.run(a, child, "INSERT INTO child VALUES (10, 1), (20, 2), (30, 3), (40, 4)"),
            cluster.run(b, "DELETE FROM t WHERE id = 2", "UPDATE t SET id = 5 WHERE id = 3")),
        ORPHANS,
        "20,2 30,3");
    assertThatThrownBy(() -> cluster.run(b, "INSERT INTO child VALUES (60, 6)"))
        .hasMessageContaining("FOREIGN KEY constraint failed");
    cluster.run(b, "UPDATE t SET id = 3 WHERE id = 5");
    cluster.assertAfterSync(ORPHANS, "20,2");
  }

  @Test
  void actionsOfForeignKeyRunOnce() {
    cluster.run(
        a,
        ADD_KEY,
        "CREATE TABLE child(id int PRIMARY KEY, t int REFERENCES t ON DELETE CASCADE ON UPDATE"
            + " CASCADE)",
        "INSERT INTO child VALUES (10, 1), (20, 2)",
        "ALTER TABLE t RENAME id TO number",
        "ALTER TABLE t RENAME TO parent");
    cluster.sync();
    cluster.run(b, "INSERT INTO child VALUES (11, 1), (21, 2)");
    cluster.run(a, "UPDATE parent SET number = 9 WHERE number = 2");
    cluster.run(a, "DELETE FROM parent WHERE number = 1");
    cluster.assertAfterSync("SELECT * FROM child ORDER BY id", "20,9 21,2");
    cluster.assertAfterSync(ORPHANS, "21,2");
  }

  @Test
  void orphanOfCaseInsensitiveKeyFindsItsParent() {
    cluster.assertInEveryOrder(
        cluster.run(
            b,
            "CREATE TABLE p(x TEXT COLLATE NOCASE, y int, vg_row_id INTEGER PRIMARY KEY)",
            "ALTER TABLE p ADD PRIMARY KEY (y, x)",
            "CREATE TABLE child(id int PRIMARY KEY, x TEXT, y int, FOREIGN KEY (x, y) REFERENCES"
                + " p(x, y))"),
        List.of(
            cluster.run(b, "INSERT INTO p(x, y) VALUES ('Ab', 1)"),
            cluster.run(b, "INSERT INTO child VALUES (1, 'aB', 1)")),
        ORPHANS,
        "");
  }
}
