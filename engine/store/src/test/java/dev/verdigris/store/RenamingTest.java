package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.HiddenSchemaReader;
import dev.verdigris.crr.check.Checker;
import dev.verdigris.model.ActorId;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.types.CheckProgress;
import dev.verdigris.store.types.HiddenSchemaStats;
import dev.verdigris.time.HybridClock;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests renaming tables and columns on one of two nodes.
class RenamingTest {
  private final Replica a = replica(1);
  private final Replica b = replica(2);

  private static Replica replica(int id) {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(1, id)),
            new HybridClock(() -> 1_798_761_600_000_000_000L));
    replica.setDdlMode(Ddl.CLUSTER);
    return replica;
  }

  @AfterEach
  void syncCheckAndClose() {
    syncAll();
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

  private void syncAll() {
    for (int round = 0; round < 2; round++) {
      Peers.sendMissing(a, b);
      Peers.sendMissing(b, a);
    }
  }

  private static String rows(Replica replica, String sql) {
    return Rows.text(replica, sql);
  }

  private void assertOnBoth(String sql, String rows) {
    syncAll();
    assertThat(rows(a, sql)).isEqualTo(rows);
    assertThat(rows(b, sql)).isEqualTo(rows);
  }

  @Test
  void renamedTableKeepsRowsAndIndexesAndFreesOldName() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT UNIQUE, n INT DEFAULT 4)",
        "CREATE INDEX t_n ON t(n)",
        "INSERT INTO t(name) VALUES ('Ida'), ('Bo')");
    syncAll();
    run(b, "ALTER TABLE t RENAME TO u");
    assertOnBoth("SELECT name, n FROM u ORDER BY name", "Bo,4 Ida,4");
    assertOnBoth("SELECT tbl_name FROM sqlite_schema WHERE name = 't_n'", "u");
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)", "INSERT INTO u(name) VALUES ('Eve')");
    assertOnBoth("SELECT (SELECT count(*) FROM t), (SELECT count(*) FROM u)", "0,3");
    assertThatThrownBy(() -> run(b, "ALTER TABLE t RENAME TO u"))
        .hasMessageContaining("there is already another table or index with this name: u");
    assertThatThrownBy(() -> run(b, "INSERT INTO u(name) VALUES ('Eve')"))
        .hasMessageContaining("UNIQUE constraint failed: u.name");
  }

  @Test
  void dependentObjectsFollowRenamedTable() {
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
    syncAll();
    run(a, "ALTER TABLE t RENAME TO \"new t\"");
    assertOnBoth("SELECT group_concat(id) FROM child", "1,2");
    assertOnBoth("SELECT count(*) FROM verdigris_conflicts", "0");
    assertThat(rows(a, "SELECT id FROM top")).isEqualTo("1");
    run(a, "INSERT INTO \"new t\" VALUES (3, 2)");
    assertOnBoth("SELECT group_concat(t) FROM log", "1,2,3");
    assertThatThrownBy(() -> run(b, "INSERT INTO child VALUES (9, 9)"))
        .hasMessageContaining("FOREIGN KEY constraint failed");
    run(b, "DELETE FROM \"new t\" WHERE id = 2");
    assertOnBoth("SELECT group_concat(id) FROM child", "1");
  }

  @Test
  void renamedColumnKeepsValuesAndPosition() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT NOT NULL UNIQUE,"
            + " y INT CHECK (y > 0), z AS (y + 1))",
        "CREATE INDEX t_y ON t(y)",
        "INSERT INTO t VALUES (1, 'a', 1), (2, 'b', 2)",
        "CREATE VIEW v AS SELECT y FROM t");
    syncAll();
    run(a, "ALTER TABLE t RENAME x TO w", "ALTER TABLE t RENAME COLUMN y TO number");
    assertOnBoth("SELECT id, w, number, z FROM t ORDER BY id", "1,a,1,2 2,b,2,3");
    assertThat(rows(a, "SELECT name FROM pragma_table_info('t')")).isEqualTo("id w number");
    assertThat(rows(a, "SELECT * FROM v")).isEqualTo("1 2");
    for (Replica replica : List.of(a, b)) {
      assertThatThrownBy(() -> run(replica, "INSERT INTO t VALUES (3, 'a', 1)"))
          .hasMessageContaining("UNIQUE constraint failed: t.w");
      assertThatThrownBy(() -> run(replica, "INSERT INTO t VALUES (3, 'c', 0)"))
          .hasMessageContaining("CHECK constraint failed");
    }
    run(b, "ALTER TABLE t RENAME number TO y", "UPDATE t SET y = 7 WHERE id = 1");
    assertOnBoth("SELECT id, y FROM t ORDER BY id", "1,7 2,2");
    assertThatThrownBy(() -> run(b, "ALTER TABLE t RENAME COLUMN none TO y"))
        .hasMessageContaining("no such column");
  }

  @Test
  void renamingKeyColumnKeepsRowIdentity() {
    run(
        a,
        "CREATE TABLE t(id TEXT COLLATE NOCASE PRIMARY KEY, x)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, t TEXT REFERENCES t(id))",
        "INSERT INTO t VALUES ('A', 1), ('b', 2)",
        "INSERT INTO u VALUES (1, 'A')");
    syncAll();
    run(a, "ALTER TABLE t RENAME COLUMN id TO name", "ALTER TABLE u RENAME id TO number");
    run(b, "UPDATE t SET x = 3 WHERE id = 'b'", "INSERT INTO u VALUES (2, 'b')");
    assertOnBoth("SELECT name, x FROM t ORDER BY x", "A,1 b,3");
    assertOnBoth("SELECT number, t FROM u", "1,A 2,b");
    assertOnBoth("SELECT count(*) FROM verdigris_conflicts", "0");
  }

  @Test
  void concurrentWritesAreKeptUnderOldName() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)", "INSERT INTO t VALUES (1, 1, 1)");
    syncAll();
    run(a, "ALTER TABLE t RENAME x TO z", "ALTER TABLE t RENAME TO u");
    run(b, "INSERT INTO t VALUES (2, 2, 2)");
    assertOnBoth("SELECT * FROM u", "1,1,1");
    assertThat(HiddenSchemaReader.read(a.sql()).absent())
        .contains(new HiddenSchemaStats.Absent("t", 1, false, List.of("x", "y", "z"), 1, 2));
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)");
    assertOnBoth("SELECT * FROM t", "2,2,2");
  }

  /// Django does this, as does Alembic in batch mode.
  @Test
  void tableCanBeRebuiltByCopyDropAndRename() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT, y TEXT)",
        "CREATE INDEX t_x ON t(x)",
        "CREATE TABLE child(id INTEGER PRIMARY KEY," + " t INT REFERENCES t ON DELETE CASCADE)",
        "INSERT INTO t VALUES (1, 'a', 'b'), (2, 'c', 'd')",
        "INSERT INTO child VALUES (1, 2)");
    syncAll();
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
      assertOnBoth("SELECT * FROM t ORDER BY id", "1,a 2,c");
      assertOnBoth("SELECT * FROM child", "1,2");
    }
    assertThatThrownBy(() -> run(b, "INSERT INTO child VALUES (2, 9)"))
        .hasMessageContaining("FOREIGN KEY constraint failed");
    run(b, "DELETE FROM t WHERE id = 2");
    assertOnBoth("SELECT count(*) FROM child", "0");
  }

  @Test
  void renameIsRejectedWhileUniqueConflictIsUnresolved() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT UNIQUE, y)");
    syncAll();
    run(a, "INSERT INTO t VALUES (1, 'same', 1)");
    run(b, "INSERT INTO t VALUES (2, 'same', 2)");
    syncAll();
    for (String statement : List.of("ALTER TABLE t RENAME TO u", "ALTER TABLE t RENAME x TO z")) {
      assertThatThrownBy(() -> run(a, statement))
          .isInstanceOf(SqliteException.class)
          .hasMessageContaining("has an unresolved UNIQUE conflict on x");
    }
    run(a, "ALTER TABLE t RENAME y TO z");
    assertOnBoth("SELECT id, z FROM t", "1,1 2,2");
  }

  @Test
  void severalTablesCanBeDroppedInAnyOrder() {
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
    assertOnBoth("SELECT name FROM sqlite_schema WHERE name IN ('t', 'u', 'v', 'plain')", "v");
    assertOnBoth("SELECT * FROM v", "1,1");
  }

  @Test
  void failedDropLeavesForeignKeysEnforced() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, t INTEGER REFERENCES t)");
    assertThatThrownBy(
            () ->
                a.transact(
                    session -> {
                      assertThatThrownBy(() -> session.execute("DROP TABLE none, missing CASCADE"))
                          .hasMessageContaining("no such table");
                      return session.execute("INSERT INTO u VALUES (1, 1)");
                    }))
        .hasMessageContaining("FOREIGN KEY");
  }
}
