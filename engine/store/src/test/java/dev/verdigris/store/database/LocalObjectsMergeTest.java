package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a node's own tables and triggers never make it park a version.
class LocalObjectsMergeTest {
  private static final String TABLE = "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT)";
  private static final String ROWS = "SELECT * FROM t ORDER BY id";
  private static final String PARKED = "SELECT reason FROM __vg_parked";

  private final ReplicaGroup group = new ReplicaGroup();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE pin(t NOT NULL REFERENCES t ON DELETE SET NULL)",
        "CREATE TABLE pin(t DEFAULT 7 REFERENCES t ON DELETE SET DEFAULT DEFERRABLE INITIALLY"
            + " DEFERRED)",
        "CREATE TABLE pin(t NOT NULL REFERENCES t ON DELETE SET NULL);; CREATE TABLE keep(t"
            + " REFERENCES t);; INSERT INTO keep VALUES (1)",
        "CREATE TABLE pin(t REFERENCES t ON DELETE CASCADE);; CREATE TRIGGER no BEFORE DELETE ON"
            + " pin BEGIN SELECT RAISE(ABORT, 'no'); END",
        "CREATE TABLE pin(t REFERENCES t ON DELETE CASCADE);; CREATE TABLE keep(t REFERENCES t);;"
            + " INSERT INTO keep VALUES (1);; CREATE TRIGGER no BEFORE DELETE ON pin"
            + " BEGIN SELECT RAISE(ROLLBACK, 'no'); END"
      })
  void rowIsDeletedEvenIfTheActionOfALocalForeignKeyFails(String objects) {
    Replica a = group.open(TABLE);
    Replica b = group.open(TABLE);
    run(a, "INSERT INTO t VALUES (1, 1), (2, 2)");
    sync(a, b);
    run(b, objects.split(";;"));
    run(b, "INSERT INTO pin VALUES (1)");

    run(a, "DELETE FROM t WHERE id = 1");
    sync(a, b);

    assertThat(text(b, PARKED)).isEmpty();
    assertThat(text(b, ROWS)).isEqualTo("2,2");
  }

  @Test
  void triggerThatViolatesADeferredForeignKeyRejectsNoChange() {
    Replica a = group.open(TABLE);
    Replica b = group.open(TABLE);
    run(
        b,
        "CREATE TABLE known(n INTEGER PRIMARY KEY)",
        "CREATE TABLE log(n REFERENCES known DEFERRABLE INITIALLY DEFERRED)",
        "CREATE TRIGGER audit AFTER INSERT ON t BEGIN INSERT INTO log VALUES (NEW.n); END");

    run(a, "INSERT INTO t VALUES (1, 1)");
    sync(a, b);

    assertThat(text(b, PARKED)).isEmpty();
    assertThat(text(b, ROWS)).isEqualTo("1,1");
  }

  @Test
  void placeholderOfAnEarlyChangeDoesNotCascadeToALocalTable() {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT UNIQUE, code TEXT UNIQUE)";
    Replica a = group.open(table);
    Replica b = group.open(table);
    b.apply(run(a, "INSERT INTO t VALUES (1, 1, 'x'), (2, 2, 'y')"));
    run(
        b,
        "CREATE TABLE pin(code REFERENCES t(code) ON UPDATE CASCADE)",
        "INSERT INTO pin VALUES ('y')");

    var release = run(a, "UPDATE t SET n = 3 WHERE id = 1");
    b.apply(run(a, "UPDATE t SET n = 1 WHERE id = 2"));
    b.apply(release);
    assertThat(text(b, "SELECT * FROM pin")).isEqualTo("y");

    b.apply(run(a, "UPDATE t SET code = 'z' WHERE id = 2"));
    assertThat(text(b, "SELECT * FROM pin")).isEqualTo("z");
  }

  /// The deletion overtakes the move, and the reuse of the value overtakes its release.
  @Test
  void triggersThatSeeReorderedChangesWriteNoReplicatedRow() {
    Replica a = group.open();
    Replica b = group.open();
    b.apply(
        run(
            a,
            "CREATE TABLE p(id INTEGER PRIMARY KEY, code TEXT UNIQUE)",
            TABLE,
            "INSERT INTO p VALUES (1, 'x'), (2, 'y'), (3, 'z')",
            "INSERT INTO t VALUES (1, 1)"));
    String body = " BEGIN UPDATE t SET n = NULL; DELETE FROM t; REPLACE INTO t VALUES (1, 9); END";
    run(
        b,
        "CREATE TABLE pin(p REFERENCES p ON DELETE CASCADE)",
        "INSERT INTO pin VALUES (1)",
        "CREATE TRIGGER deleted AFTER DELETE ON p" + body,
        "CREATE TRIGGER updated AFTER UPDATE ON p" + body,
        "CREATE TRIGGER unpinned AFTER DELETE ON pin" + body);

    var move = run(a, "UPDATE t SET n = 2", "UPDATE p SET code = 'w' WHERE id = 2");
    b.apply(run(a, "DELETE FROM p WHERE id = 1", "UPDATE p SET code = 'y' WHERE id = 3"));
    b.apply(run(a, "ALTER TABLE p ADD extra"));
    assertThat(text(b, ROWS)).isEqualTo("1,1");
    b.apply(move);
    group.syncAll();

    assertThat(text(a, ROWS)).isEqualTo(text(b, ROWS)).isEqualTo("1,2");
    assertThat(text(b, "SELECT * FROM pin")).isEmpty();
  }

  @Test
  void brokenTriggerOfALocalChildRejectsNoDeletion() {
    Replica a = group.open(TABLE);
    Replica b = group.open(TABLE);
    b.apply(run(a, "INSERT INTO t VALUES (1, 1), (2, 2)"));
    run(
        b,
        "CREATE TABLE pin(t REFERENCES t ON DELETE CASCADE)",
        "CREATE TRIGGER broken AFTER DELETE ON pin BEGIN DELETE FROM missing; END");

    b.apply(run(a, "DELETE FROM t WHERE id = 1"));

    assertThat(text(b, PARKED)).isEmpty();
    assertThat(text(b, ROWS)).isEqualTo("2,2");
  }

  /// Without a user trigger, the merge overrides the clause in any case.
  @ParameterizedTest
  @ValueSource(strings = {"IGNORE", "ROLLBACK", "FAIL", "REPLACE"})
  void conflictClauseOfAGeneratedColumnRejectsNoChange(String clause) {
    String table =
        "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT UNIQUE, a INT, b INT,"
            + " d AS (sqrt(n) + nullif(a, b)) NOT NULL ON CONFLICT "
            + clause
            + ")";
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(b, "CREATE TRIGGER audit AFTER UPDATE ON t BEGIN SELECT 1; END");
    run(a, "INSERT INTO t VALUES (1, 1, 2, 3)");
    sync(a, b);

    run(a, "UPDATE t SET a = 5", "INSERT INTO t VALUES (2, 4, 2, 3)");
    run(b, "UPDATE t SET b = 5", "INSERT INTO t VALUES (3, 4, 2, 3)");
    sync(a, b);

    for (Replica replica : List.of(a, b)) {
      assertThat(text(replica, PARKED)).isEmpty();
      assertThat(text(replica, ROWS)).isEqualTo("1,1,1,5,2.0 2,4,2,3,4.0");
    }
  }
}
