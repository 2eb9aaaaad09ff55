package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.HiddenSchemaStats;
import dev.verdigris.crr.check.CheckProgress;
import dev.verdigris.crr.check.Checker;
import dev.verdigris.model.ActorId;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.time.HybridClock;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tables and columns that get another name on one of two nodes.
class RenamingTest {
  private final Replica a = replica(1);
  private final Replica b = replica(2);

  private static Replica replica(int id) {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(1, id)),
            new HybridClock(() -> 1_798_761_600_000_000_000L));
    replica.govern(Ddl.CLUSTER);
    return replica;
  }

  @AfterEach
  void meetCheckAndClose() {
    meet();
    assertThat(a.digest()).isEqualTo(b.digest());
    for (Replica replica : List.of(a, b)) {
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
      replica.close();
    }
  }

  private static void run(Replica replica, String... statements) {
    replica.transact(
        session -> {
          for (String statement : statements) {
            session.execute(statement);
          }
          return true;
        });
  }

  private void meet() {
    for (int round = 0; round < 2; round++) {
      Peers.tellWhatIsMissing(a, b);
      Peers.tellWhatIsMissing(b, a);
    }
  }

  private static String rows(Replica replica, String sql) {
    return Rows.text(replica, sql);
  }

  private void onBoth(String sql, String rows) {
    meet();
    assertThat(rows(a, sql)).isEqualTo(rows);
    assertThat(rows(b, sql)).isEqualTo(rows);
  }

  @Test
  void aTableHasItsRowsAndIndexesUnderItsNewNameAndTheOldOneIsFree() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT UNIQUE, n INT DEFAULT 4)",
        "CREATE INDEX t_n ON t(n)",
        "INSERT INTO t(name) VALUES ('Ida'), ('Bo')");
    meet();
    run(b, "ALTER TABLE t RENAME TO u");
    onBoth("SELECT name, n FROM u ORDER BY name", "Bo,4 Ida,4");
    onBoth("SELECT tbl_name FROM sqlite_schema WHERE name = 't_n'", "u");
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)", "INSERT INTO u(name) VALUES ('Eve')");
    onBoth("SELECT (SELECT count(*) FROM t), (SELECT count(*) FROM u)", "0,3");
    assertThatThrownBy(() -> run(b, "ALTER TABLE t RENAME TO u"))
        .hasMessageContaining("there is already another table or index with this name: u");
    assertThatThrownBy(() -> run(b, "INSERT INTO u(name) VALUES ('Eve')"))
        .hasMessageContaining("UNIQUE constraint failed: u.name");
  }

  @Test
  void whatRefersToATableFollowsIt() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, up INT REFERENCES t ON DELETE CASCADE)",
        "CREATE TABLE child(id INTEGER PRIMARY KEY, t INT NOT NULL REFERENCES t(id)"
            + " ON DELETE CASCADE)",
        "CREATE VIEW top AS SELECT id FROM t WHERE up IS NULL",
        "CREATE TABLE log(id INTEGER PRIMARY KEY, t INT)",
        "CREATE TRIGGER noted AFTER INSERT ON t BEGIN" + " INSERT INTO log(t) VALUES (NEW.id); END",
        "INSERT INTO t VALUES (1, NULL), (2, 1)",
        "INSERT INTO child VALUES (1, 1), (2, 2)");
    meet();
    run(a, "ALTER TABLE t RENAME TO \"new t\"");
    onBoth("SELECT group_concat(id) FROM child", "1,2");
    onBoth("SELECT count(*) FROM verdigris_conflicts", "0");
    assertThat(rows(a, "SELECT id FROM top")).isEqualTo("1");
    run(a, "INSERT INTO \"new t\" VALUES (3, 2)");
    onBoth("SELECT group_concat(t) FROM log", "1,2,3");
    assertThatThrownBy(() -> run(b, "INSERT INTO child VALUES (9, 9)"))
        .hasMessageContaining("FOREIGN KEY constraint failed");
    run(b, "DELETE FROM \"new t\" WHERE id = 2");
    onBoth("SELECT group_concat(id) FROM child", "1");
  }

  @Test
  void aColumnHasItsValuesUnderItsNewNameInItsPlace() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT NOT NULL UNIQUE,"
            + " y INT CHECK (y > 0), z AS (y + 1))",
        "CREATE INDEX t_y ON t(y)",
        "INSERT INTO t VALUES (1, 'a', 1), (2, 'b', 2)",
        "CREATE VIEW v AS SELECT y FROM t");
    meet();
    run(a, "ALTER TABLE t RENAME x TO w", "ALTER TABLE t RENAME COLUMN y TO number");
    onBoth("SELECT id, w, number, z FROM t ORDER BY id", "1,a,1,2 2,b,2,3");
    assertThat(rows(a, "SELECT name FROM pragma_table_info('t')")).isEqualTo("id w number");
    assertThat(rows(a, "SELECT * FROM v")).isEqualTo("1 2");
    for (Replica replica : List.of(a, b)) {
      assertThatThrownBy(() -> run(replica, "INSERT INTO t VALUES (3, 'a', 1)"))
          .hasMessageContaining("UNIQUE constraint failed: t.w");
      assertThatThrownBy(() -> run(replica, "INSERT INTO t VALUES (3, 'c', 0)"))
          .hasMessageContaining("CHECK constraint failed");
    }
    run(b, "ALTER TABLE t RENAME number TO y", "UPDATE t SET y = 7 WHERE id = 1");
    onBoth("SELECT id, y FROM t ORDER BY id", "1,7 2,2");
    assertThatThrownBy(() -> run(b, "ALTER TABLE t RENAME COLUMN none TO y"))
        .hasMessageContaining("no such column");
  }

  @Test
  void aKeyMayGetAnotherNameAndRowsStayWhatTheyAre() {
    run(
        a,
        "CREATE TABLE t(id TEXT COLLATE NOCASE PRIMARY KEY, x)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, t TEXT REFERENCES t(id))",
        "INSERT INTO t VALUES ('A', 1), ('b', 2)",
        "INSERT INTO u VALUES (1, 'A')");
    meet();
    run(a, "ALTER TABLE t RENAME COLUMN id TO name", "ALTER TABLE u RENAME id TO number");
    run(b, "UPDATE t SET x = 3 WHERE id = 'b'", "INSERT INTO u VALUES (2, 'b')");
    onBoth("SELECT name, x FROM t ORDER BY x", "A,1 b,3");
    onBoth("SELECT number, t FROM u", "1,A 2,b");
    onBoth("SELECT count(*) FROM verdigris_conflicts", "0");
  }

  @Test
  void whatOthersWroteMeanwhileIsKeptUnderTheOldName() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)", "INSERT INTO t VALUES (1, 1, 1)");
    meet();
    run(a, "ALTER TABLE t RENAME x TO z", "ALTER TABLE t RENAME TO u");
    run(b, "INSERT INTO t VALUES (2, 2, 2)");
    onBoth("SELECT * FROM u", "1,1,1");
    assertThat(HiddenSchemaStats.read(a.sql()).absent())
        .contains(new HiddenSchemaStats.Absent("t", 1, false, List.of("x", "y", "z"), 1, 2));
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)");
    onBoth("SELECT * FROM t", "2,2,2");
  }

  /// As Django sends it, and Alembic in its batch mode.
  @Test
  void aTableMayBeMadeAnewUnderAnotherNameThatItThenGets() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT, y TEXT)",
        "CREATE INDEX t_x ON t(x)",
        "CREATE TABLE child(id INTEGER PRIMARY KEY," + " t INT REFERENCES t ON DELETE CASCADE)",
        "INSERT INTO t VALUES (1, 'a', 'b'), (2, 'c', 'd')",
        "INSERT INTO child VALUES (1, 2)");
    meet();
    for (int time = 1; time <= 2; time++) {
      run(
          a,
          "PRAGMA foreign_keys = OFF",
          "CREATE TABLE \"new__t\" (\"id\" integer NOT NULL PRIMARY KEY, \"x\" varchar(9)"
              + " NOT NULL)",
          "INSERT INTO \"new__t\" (\"id\", \"x\") SELECT \"id\", \"x\" FROM \"t\"",
          "DROP TABLE \"t\"",
          "ALTER TABLE \"new__t\" RENAME TO \"t\"",
          "CREATE INDEX t_x ON t(x)");
      onBoth("SELECT * FROM t ORDER BY id", "1,a 2,c");
      onBoth("SELECT * FROM child", "1,2");
    }
    assertThatThrownBy(() -> run(b, "INSERT INTO child VALUES (2, 9)"))
        .hasMessageContaining("FOREIGN KEY constraint failed");
    run(b, "DELETE FROM t WHERE id = 2");
    onBoth("SELECT count(*) FROM child", "0");
  }

  @Test
  void aTableIsNotRenamedWhileARowWaitsForItsUniqueValue() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT UNIQUE, y)");
    meet();
    run(a, "INSERT INTO t VALUES (1, 'same', 1)");
    run(b, "INSERT INTO t VALUES (2, 'same', 2)");
    meet();
    for (String statement : List.of("ALTER TABLE t RENAME TO u", "ALTER TABLE t RENAME x TO z")) {
      assertThatThrownBy(() -> run(a, statement))
          .isInstanceOf(SqliteException.class)
          .hasMessageContaining("waits for what another one has in x");
    }
    run(a, "ALTER TABLE t RENAME y TO z");
    onBoth("SELECT id, z FROM t", "1,1 2,2");
  }

  @Test
  void severalTablesAreDroppedWhateverTheirOrder() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY)",
        "CREATE TABLE plain(x)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, t INT REFERENCES t)",
        "CREATE TABLE v(id INTEGER PRIMARY KEY, u INT REFERENCES u ON DELETE CASCADE)",
        "INSERT INTO t VALUES (1)",
        "INSERT INTO u VALUES (1, 1)",
        "INSERT INTO v VALUES (1, 1)",
        "DROP TABLE IF EXISTS t, u, none, plain CASCADE");
    onBoth("SELECT name FROM sqlite_schema WHERE name IN ('t', 'u', 'v', 'plain')", "v");
    onBoth("SELECT * FROM v", "1,1");
  }

  @Test
  void aDropThatFailsLeavesReferencesEnforced() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, t INTEGER REFERENCES t)");
    assertThatThrownBy(
            () ->
                a.transact(
                    session -> {
                      assertThatThrownBy(() -> session.execute("DROP TABLE none, nobody CASCADE"))
                          .hasMessageContaining("no such table");
                      return session.execute("INSERT INTO u VALUES (1, 1)");
                    }))
        .hasMessageContaining("FOREIGN KEY");
  }
}
