package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.HiddenSchemaReader;
import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests renaming, dropping and recreating tables and columns on two nodes.
class RenamingTest {
  private static final String TABLES =
      "SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB '[tuv]*' AND length(name)"
          + " < 4 ORDER BY name";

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
  void concurrentWritesFollowRenamedTableAndColumns() {
    run(
        a,
        "CREATE TABLE t(id TEXT COLLATE NOCASE PRIMARY KEY, x, y)",
        "INSERT INTO t VALUES ('a', 1, 1), ('b', 2, 2)");
    syncAll();
    run(
        a,
        "ALTER TABLE t RENAME x TO z",
        "ALTER TABLE t RENAME id TO k",
        "ALTER TABLE t RENAME TO u");
    run(
        b,
        "INSERT INTO t VALUES ('C', 3, 3)",
        "UPDATE t SET x = 9 WHERE id = 'a'",
        "DELETE FROM t WHERE id = 'b'");
    assertOnBoth("SELECT k, z, y FROM u ORDER BY k", "a,9,1 C,3,3");
    assertOnBoth("SELECT DISTINCT \"table\", cid FROM crsql_changes WHERE val = 9", "u,z");
    assertThat(HiddenSchemaReader.read(a.sql()).absent()).isEmpty();
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)");
    assertOnBoth("SELECT count(*) FROM t", "0");
  }

  @Test
  void renameSendsNoRowsAndRebuildsNoTable() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x CHECK (x > 0))",
        "CREATE INDEX i ON t(x)",
        "CREATE TABLE child(id INTEGER PRIMARY KEY, t INTEGER REFERENCES t(id))",
        "INSERT INTO t VALUES (1, 1), (2, 2)");
    syncAll();
    String pages =
        "SELECT rootpage FROM sqlite_schema WHERE name IN ('t', 'u', 'i', 'child') ORDER BY 1";
    List<String> before = List.of(rows(a, pages), rows(b, pages));
    run(
        a,
        "ALTER TABLE t RENAME x TO z",
        "ALTER TABLE t RENAME id TO k",
        "ALTER TABLE t RENAME TO u");
    var sent = new ArrayList<Changeset>();
    a.readVersion(new DbVersion(2), sent::add);
    assertThat(((Changeset.Full) sent.getFirst()).changes())
        .extracting(Change::table)
        .containsOnly("__vg_schema");
    assertOnBoth("SELECT k, z FROM u", "1,1 2,2");
    assertThat(List.of(rows(a, pages), rows(b, pages))).isEqualTo(before);
  }

  @Test
  void sameMigrationOnPartitionedNodesYieldsOneTableWithAllRows() {
    for (Replica replica : List.of(a, b)) {
      run(replica, "CREATE TABLE t(id INTEGER PRIMARY KEY)", "DROP TABLE t");
      run(replica, "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)");
      run(replica, "ALTER TABLE t RENAME x TO z", "ALTER TABLE t ADD x", "ALTER TABLE t DROP y");
      run(replica, "ALTER TABLE t ADD y", "ALTER TABLE t RENAME TO u");
    }
    run(a, "INSERT INTO u(id, x, y, z) VALUES (1, 'x1', 'y1', 'z1')");
    run(b, "INSERT INTO u(id, x, y, z) VALUES (2, 'x2', 'y2', 'z2')");
    assertOnBoth("SELECT * FROM u", "1,z1,x1,y1 2,z2,x2,y2");
    assertOnBoth(TABLES, "u");
    assertThat(SchemaView.read(a.sql()).overruled()).isEmpty();
  }

  @Test
  void concurrentRenamesAgreeOnOneName() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)");
    syncAll();
    run(
        a,
        "ALTER TABLE t RENAME x TO q",
        "ALTER TABLE t RENAME TO u",
        "INSERT INTO u VALUES (1, 1)");
    run(
        b,
        "ALTER TABLE t RENAME x TO p",
        "ALTER TABLE t RENAME TO v",
        "INSERT INTO v VALUES (2, 2)");
    assertOnBoth(TABLES, "v");
    assertOnBoth("SELECT id, q FROM v", "1,1 2,2");
  }

  @Test
  void tablesAndColumnsCanSwapNames() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, t INTEGER REFERENCES t)");
    syncAll();
    run(
        a,
        "ALTER TABLE t RENAME x TO w",
        "ALTER TABLE t RENAME y TO x",
        "ALTER TABLE t RENAME w TO y",
        "ALTER TABLE t RENAME TO w",
        "ALTER TABLE u RENAME TO t",
        "ALTER TABLE w RENAME TO u");
    run(b, "INSERT INTO t VALUES (1, 'x', 'y')", "INSERT INTO u VALUES (2, 1)");
    assertOnBoth("SELECT id, x, y FROM u", "1,y,x");
    assertOnBoth("SELECT * FROM t", "2,1");
    assertOnBoth("SELECT \"table\" FROM pragma_foreign_key_list('t')", "u");
  }

  @Test
  void renameOntoConcurrentlyCreatedNameKeepsBothUnderDistinctNames() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)", "INSERT INTO t VALUES (1, 'x')");
    syncAll();
    run(a, "ALTER TABLE t RENAME x TO y", "ALTER TABLE t RENAME TO u");
    run(
        b,
        "ALTER TABLE t ADD y",
        "UPDATE t SET y = 'y'",
        "CREATE TABLE u(k TEXT PRIMARY KEY)",
        "INSERT INTO u VALUES ('k')");
    assertOnBoth("SELECT y_2, y FROM u_2", "x,y");
    assertOnBoth("SELECT * FROM u", "k");
    assertThat(SchemaView.read(a.sql()).overruled())
        .containsExactly(
            "u_2: the name u went to another table", "u_2.y_2: the name y went to another column");
    run(b, "DROP TABLE u", "ALTER TABLE u_2 DROP y");
    assertOnBoth("SELECT y_2 FROM u_2", "x");
    run(a, "ALTER TABLE u_2 RENAME TO u");
    assertOnBoth(TABLES, "u");
  }

  @Test
  void concurrentlyDefinedIndexesAndConstraintsFollowRename() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x INTEGER)");
    syncAll();
    run(
        a,
        "ALTER TABLE t RENAME x TO y",
        "ALTER TABLE t RENAME id TO k",
        "ALTER TABLE t RENAME TO u",
        "ALTER TABLE u ADD x");
    run(
        b,
        "CREATE UNIQUE INDEX i ON t(x)",
        "ALTER TABLE t ADD CHECK (x > 0)",
        "ALTER TABLE t ADD twice AS (X * 2)",
        "CREATE TABLE child(id INTEGER PRIMARY KEY, t INTEGER REFERENCES t(id))",
        "INSERT INTO t VALUES (1, 4)");
    assertOnBoth("SELECT k, x, y, twice FROM u", "1,null,4,8");
    assertOnBoth("SELECT name FROM pragma_index_info('i')", "y");
    assertOnBoth("SELECT \"table\", \"to\" FROM pragma_foreign_key_list('child')", "u,k");
    for (Replica replica : List.of(a, b)) {
      assertThatThrownBy(() -> run(replica, "UPDATE u SET y = 0"))
          .hasMessageContaining("CHECK constraint failed");
      assertThat(SchemaView.read(replica.sql()).overruled()).isEmpty();
    }
  }

  @Test
  void viewsAndTriggersOfOtherNodesFollowRename() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)",
        "CREATE TABLE log(id INTEGER PRIMARY KEY, x)");
    syncAll();
    run(
        b,
        "CREATE VIEW v AS SELECT x, y FROM t",
        "CREATE VIEW broken AS SELECT * FROM missing",
        "CREATE TRIGGER noted AFTER INSERT ON t BEGIN INSERT INTO log(x) VALUES (NEW.x); END");
    run(
        a,
        "ALTER TABLE t RENAME x TO z",
        "ALTER TABLE t DROP y",
        "ALTER TABLE t ADD y DEFAULT 7",
        "ALTER TABLE t RENAME TO u",
        "ALTER TABLE log RENAME TO journal");
    syncAll();
    run(b, "INSERT INTO u(id, z) VALUES (1, 'z')");
    assertThat(rows(b, "SELECT * FROM v")).isEqualTo("z,7");
    assertThat(rows(b, "SELECT type FROM sqlite_schema WHERE name = 'broken'")).isEqualTo("view");
    assertOnBoth("SELECT x FROM journal", "z");
  }

  @Test
  void localTableDelaysRenameWithoutLosingWrites() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)");
    syncAll();
    run(b, "CREATE TABLE u(note)");
    run(
        a,
        "ALTER TABLE t RENAME TO u",
        "INSERT INTO u VALUES (1, 1)",
        "CREATE TABLE t(k TEXT PRIMARY KEY)",
        "INSERT INTO t VALUES ('k')");
    syncAll();
    assertThat(SchemaView.read(b.sql()).failures().get("u"))
        .contains("it is named 't' on this node");
    assertThatThrownBy(() -> run(b, "DROP TABLE t"))
        .hasMessageContaining("another node has renamed or replaced table 't'");
    run(b, "INSERT INTO t VALUES (2, 2)", "DROP TABLE u");
    assertOnBoth("SELECT * FROM u", "1,1 2,2");
    assertOnBoth("SELECT * FROM t", "k");
  }

  @Test
  void recreatedTableIgnoresLateWritesAndDefinitions() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)", "INSERT INTO t VALUES (1, 1)");
    syncAll();
    run(
        a,
        "DROP TABLE t",
        "CREATE TABLE t(id TEXT PRIMARY KEY, x INTEGER)",
        "INSERT INTO t VALUES ('nz', 5)");
    run(b, "INSERT INTO t VALUES (2, 2)", "ALTER TABLE t ADD y", "ALTER TABLE t ADD CHECK (x < 3)");
    assertOnBoth("SELECT * FROM t", "nz,5");
    assertOnBoth(TABLES, "t");
  }

  @Test
  void recreatedColumnIgnoresOldValuesAndLateWrites() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT, y TEXT)",
        "INSERT INTO t VALUES (1, 'x', 'y')");
    syncAll();
    run(
        a,
        "ALTER TABLE t DROP x",
        "ALTER TABLE t ADD x INTEGER DEFAULT 0",
        "ALTER TABLE t DROP y, ADD y TEXT");
    run(
        b,
        "INSERT INTO t VALUES (2, 'x', 'y')",
        "ALTER TABLE t ALTER x SET DEFAULT 'late'",
        "CREATE INDEX i ON t(\"y\")");
    assertOnBoth("SELECT * FROM t", "1,0,null 2,0,null");
    assertOnBoth("SELECT count(*) FROM sqlite_schema WHERE name = 'i'", "0");
  }

  @Test
  void foreignKeyToDroppedTableFollowsItsConcurrentRename() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY)",
        "CREATE TABLE child(id INTEGER PRIMARY KEY, t INTEGER REFERENCES t)");
    syncAll();
    run(a, "ALTER TABLE t RENAME TO u");
    run(b, "DROP TABLE t", "CREATE TABLE t(id INTEGER PRIMARY KEY)");
    assertOnBoth("SELECT count(*) FROM pragma_foreign_key_list('child')", "0");
  }

  @Test
  void newNodeReceivesRenamedAndRecreatedTables() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)", "INSERT INTO t VALUES (1, 'old')");
    run(a, "ALTER TABLE t RENAME x TO y", "ALTER TABLE t ADD x", "ALTER TABLE t RENAME TO u");
    run(
        a,
        "CREATE TABLE t(id TEXT PRIMARY KEY)",
        "INSERT INTO t VALUES ('k')",
        "UPDATE u SET x = 'new'");
    for (int version = 3; version > 0; version--) {
      var changesets = new ArrayList<Changeset>();
      a.readVersion(new DbVersion(version), changesets::add);
      b.apply(changesets);
    }
    assertOnBoth("SELECT t.id, u.y, u.x FROM t, u", "k,old,new");
  }

  @Test
  void schemaFileCannotDefineRenamedTableUntilItIsDropped() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY)", "ALTER TABLE t RENAME TO u");
    for (String name : List.of("t", "u")) {
      assertThatThrownBy(
              () -> a.applySchema(List.of("CREATE TABLE " + name + "(id INTEGER PRIMARY KEY)")))
          .hasMessageContaining("a schema file cannot define table '" + name + "'");
    }
    List<String> file = List.of("CREATE TABLE u(id INTEGER PRIMARY KEY)");
    b.applySchema(file);
    syncAll();
    assertThat(SchemaView.read(b.sql()).failures().get("u"))
        .contains("a schema file cannot define");
    run(a, "DROP TABLE u");
    a.applySchema(file);
    run(a, "INSERT INTO u VALUES (1)");
    assertOnBoth("SELECT * FROM u", "1");
    assertThat(SchemaView.read(b.sql()).failures()).isEmpty();
  }

  @Test
  void newClusterFromBackupKeepsRenamedTables(@TempDir Path directory) {
    Path file = directory.resolve("copy.db");
    var clock = new HybridClock(() -> 1_000_000_000L);
    try (Replica node = Replica.open(ReplicaConfig.file(file, new ActorId(7, 7)), clock)) {
      node.setDdlMode(Ddl.CLUSTER);
      run(
          node,
          "CREATE TABLE t(id INTEGER PRIMARY KEY, x)",
          "INSERT INTO t VALUES (1, 2)",
          "ALTER TABLE t RENAME x TO y",
          "ALTER TABLE t RENAME TO u");
    }
    SnapshotFile.removeActorId(file, () -> false);
    SnapshotFile.resetForNewCluster(file, () -> false);
    try (Replica node = Replica.open(ReplicaConfig.file(file, new ActorId(8, 8)), clock)) {
      assertThat(node.setDdlMode(Ddl.CLUSTER).outcome().failures()).isEmpty();
      Peers.sendMissing(node, a);
    }
    assertOnBoth("SELECT id, y FROM u", "1,2");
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
    run(a, "ALTER TABLE t RENAME TO u", "ALTER TABLE u RENAME id TO k");
    assertOnBoth("SELECT \"table\" FROM pragma_foreign_key_list('child')", "u");
    assertThatThrownBy(() -> run(b, "INSERT INTO child VALUES (2, 9)"))
        .hasMessageContaining("FOREIGN KEY constraint failed");
    run(b, "DELETE FROM u WHERE k = 2");
    assertOnBoth("SELECT count(*) FROM child", "0");
  }

  @Test
  void unresolvedConflictsFollowRename() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT UNIQUE, y)");
    syncAll();
    run(a, "INSERT INTO t VALUES (1, 'same', 1)");
    run(b, "INSERT INTO t VALUES (2, 'same', 2)");
    syncAll();
    run(a, "ALTER TABLE t RENAME x TO z", "ALTER TABLE t RENAME TO u");
    assertOnBoth(
        "SELECT table_name, columns, value, other_table FROM verdigris_conflicts", "u,z,same,u");
    run(b, "DELETE FROM u WHERE z = 'same'");
    assertOnBoth("SELECT z FROM u", "same");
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
    assertThatThrownBy(() ->
            a.transact(session -> {
              assertThatThrownBy(() -> session.execute("DROP TABLE none, missing CASCADE"))
                  .hasMessageContaining("no such table");
              return session.execute("INSERT INTO u VALUES (1, 1)");
            }))
        .hasMessageContaining("FOREIGN KEY");
  }
}
