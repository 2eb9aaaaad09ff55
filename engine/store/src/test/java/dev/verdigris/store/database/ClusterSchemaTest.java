package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.replica.LocalWrites;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that tables created with DDL on one node appear on all nodes, and that rows which arrive
/// before their table are kept.
class ClusterSchemaTest {
  private final List<Replica> replicas = new ArrayList<>();
  private final Replica a = replica(Ddl.CLUSTER);
  private final Replica b = replica(Ddl.CLUSTER);

  private Replica replica(Ddl ddl) {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(1, replicas.size() + 1)),
            new HybridClock(() -> 1_000_000_000L));
    replica.setDdlMode(ddl);
    replicas.add(replica);
    return replica;
  }

  @AfterEach
  void checkAndClose() {
    Replicas.checkAndClose(replicas);
  }

  /// Sends all changesets, and returns the definitions that `to` reports as overridden.
  private static List<String> sendAll(Replica from, Replica to) {
    var overridden = new ArrayList<String>();
    from.versionVector()
        .forEach((actor, versions) -> {
          var changesets = new ArrayList<Changeset>();
          from.read(
              new Need.Whole(actor, VersionRange.of(1, versions.head().value())), changesets::add);
          SchemaResult schema = to.apply(changesets).schema();
          overridden.addAll(schema == null ? List.of() : schema.outcome().overruled());
        });
    return overridden;
  }

  private void syncAll() {
    for (int round = 0; round < 2; round++) {
      for (Replica from : replicas) {
        for (Replica to : replicas) {
          if (from != to) {
            sendAll(from, to);
          }
        }
      }
    }
  }

  private static String rows(Replica replica, String sql) {
    return Rows.text(replica, sql);
  }

  private static String columns(Replica replica, String table) {
    return rows(replica, "SELECT name FROM pragma_table_info('" + table + "') ORDER BY cid");
  }

  @Test
  void tableCreatedOnOneNodeReplicatesWithRowsAndIndexes() {
    run(
        a,
        "CREATE TABLE t(name TEXT, id INTEGER PRIMARY KEY, n INTEGER DEFAULT 4)",
        "CREATE INDEX t_name ON t(name)",
        "INSERT INTO t(id, name) VALUES (1, 'Ida')");
    sendAll(a, b);
    assertThat(rows(b, "SELECT * FROM t")).isEqualTo("Ida,1,4");
    assertThat(
            rows(
                b,
                "SELECT name FROM sqlite_schema WHERE type = 'index' AND tbl_name = 't'"
                    + " AND sql IS NOT NULL"))
        .isEqualTo("t_name");
    run(b, "INSERT INTO t(id, name) VALUES (2, 'Bo')");
    sendAll(b, a);
    assertThat(rows(a, "SELECT name FROM t ORDER BY id")).isEqualTo("Ida Bo");
  }

  @Test
  void notNullColumnWithoutDefaultIsRejectedIfTableHasRows() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT NOT NULL, x TEXT)");
    sendAll(a, b);
    run(a, "ALTER TABLE t ADD COLUMN y INT NOT NULL"); // The table is still empty on this node.
    run(b, "INSERT INTO t VALUES (1, 'Ida', NULL)");
    for (String statement :
        List.of(
            "ALTER TABLE t ADD COLUMN z TEXT NOT NULL",
            "ALTER TABLE t ALTER COLUMN x SET NOT NULL")) {
      assertThatThrownBy(() -> run(b, statement))
          .isInstanceOf(SqliteException.class)
          .hasMessageContaining("has rows without a value for it; add a DEFAULT");
    }
    syncAll();
    assertThat(rows(a, "SELECT * FROM t"))
        .isEqualTo("1,Ida,null,0")
        .isEqualTo(rows(b, "SELECT * FROM t"));
  }

  @Test
  void concurrentlyAddedColumnsAreBothKept() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)");
    syncAll();
    run(a, "ALTER TABLE t ADD COLUMN p TEXT", "INSERT INTO t VALUES (1, 2, 'p')");
    run(b, "ALTER TABLE t ADD COLUMN q TEXT", "INSERT INTO t VALUES (2, 3, 'q')");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT id, x, p, q FROM t ORDER BY id"))
          .isEqualTo("1,2,p,null 2,3,null,q");
    }
    run(b, "ALTER TABLE t DROP COLUMN p", "DROP INDEX IF EXISTS none");
    syncAll();
    assertThat(columns(a, "t")).isEqualTo("id x q");
  }

  @Test
  void concurrentColumnDefinitionsHaveOneWinnerAndLoserReportsIt() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x INTEGER)", "INSERT INTO t VALUES (1, '007')");
    run(b, "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT)", "INSERT INTO t VALUES (2, '007')");
    assertThat(sendAll(a, b)).isEmpty();
    assertThat(sendAll(b, a)).containsExactly("table t: x INTEGER became x TEXT");
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT id, x, typeof(x) FROM t ORDER BY id"))
          .isEqualTo("1,7,text 2,007,text");
    }
  }

  @Test
  void sequentialRedefinitionIsNotReportedAsOverridden() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x INTEGER)");
    sendAll(a, b);
    run(b, "ALTER TABLE t DROP COLUMN x", "ALTER TABLE t ADD COLUMN x TEXT");
    assertThat(sendAll(b, a)).isEmpty();
    assertThat(rows(a, "SELECT type FROM pragma_table_info('t') WHERE name = 'x'"))
        .isEqualTo("TEXT");
  }

  @Test
  void droppedTableDisappearsEverywhereAndIsEmptyWhenRecreated() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)", "INSERT INTO t VALUES (1, 2)");
    syncAll();
    run(b, "DROP TABLE t");
    syncAll();
    assertThat(columns(a, "t")).isEmpty();
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, y)", "INSERT INTO t VALUES (7, 8)");
    syncAll();
    assertThat(rows(b, "SELECT * FROM t")).isEqualTo("7,8");
    assertThat(columns(b, "t")).isEqualTo("id y");
  }

  @Test
  void rejectedDdlChangesNothing() {
    assertThatThrownBy(() ->
            run(
                a,
                "CREATE TABLE t(id INTEGER PRIMARY KEY)",
                "CREATE TABLE u(id INT PRIMARY KEY, __vg_x)"))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("the name __vg_x is reserved");
    assertThat(columns(a, "t")).isEmpty();
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY)");
    assertThatThrownBy(() -> run(a, "ALTER TABLE t ADD COLUMN id"))
        .hasMessage("duplicate column name: id");
    assertThatThrownBy(() -> run(a, "ALTER TABLE t RENAME TO crsql_t"))
        .hasMessageContaining("the name crsql_t is reserved");
    run(a, "INSERT INTO t VALUES (1)");
    syncAll();
    assertThat(rows(b, "SELECT * FROM t")).isEqualTo("1");
  }

  @Test
  void ddlCannotChangeSchemaFileTable() {
    a.applySchema(
        List.of(new SchemaText("service.sql", "\nCREATE TABLE service(id INTEGER PRIMARY KEY)")),
        Permission.ADDITIVE);
    assertThat(denialReason(a, "ALTER TABLE Service ADD COLUMN x"))
        .contains("service.sql line 2 (CREATE TABLE service(id INTEGER PRIMARY KEY))");
    assertThat(denialReason(a, "DROP TABLE service")).contains("service.sql line 2");
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY)");
    a.applySchema(
        List.of(new SchemaText("service.sql", "CREATE TABLE service(id INTEGER PRIMARY KEY)")),
        Permission.DESTRUCTIVE);
    assertThat(columns(a, "t"))
        .as("schema files must not drop a table created with DDL")
        .isEqualTo("id");
  }

  /// Returns the reason for which a statement is denied.
  private static String denialReason(Replica replica, String sql) {
    return replica
        .<String, RuntimeException>transact(session -> {
          assertThatThrownBy(() -> session.execute(sql))
              .isInstanceOfSatisfying(
                  SqliteException.class, e -> assertThat(e.isDenied()).isTrue());
          return String.valueOf(session.denialReason());
        })
        .value();
  }

  @Test
  void remoteDdlOnSchemaFileTableIsIgnored() {
    a.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY, x)"));
    run(b, "CREATE TABLE t(id INTEGER PRIMARY KEY, y)", "INSERT INTO t VALUES (1, 2)");
    syncAll();
    assertThat(columns(a, "t")).isEqualTo("id x");
    assertThat(rows(a, "SELECT * FROM t")).isEqualTo("1,null");
    run(b, "DROP TABLE t");
    syncAll();
    assertThat(columns(a, "t")).isEqualTo("id x");
  }

  @Test
  void ddlModeRejectsStatementsOrKeepsTablesLocal() {
    Replica rejecting = replica(Ddl.REFUSE);
    assertThat(denialReason(rejecting, "CREATE TABLE t(id INTEGER PRIMARY KEY)"))
        .contains("db.ddl");
    Replica local = replica(Ddl.LOCAL);
    String notice =
        local
            .<String, RuntimeException>transact(session -> {
              session.execute("CREATE TABLE t(id INTEGER PRIMARY KEY)");
              return String.valueOf(session.takeNotice());
            })
            .value();
    assertThat(notice).contains("only on this node");
    syncAll();
    assertThat(columns(a, "t")).isEmpty();
  }

  @Test
  void rolledBackDdlLeavesNoTrace() {
    a.transact(session -> {
      session.execute("CREATE TABLE t(id INTEGER PRIMARY KEY, x)");
      session.savepoint("s");
      session.execute("ALTER TABLE t ADD COLUMN y");
      session.execute("CREATE TABLE u(id INTEGER PRIMARY KEY)");
      session.rollbackTo("s");
      session.execute("ALTER TABLE t ADD COLUMN z");
      return session.execute("INSERT INTO t VALUES (1, 2, 3)");
    });
    try (LocalWrites.Group group = a.core().localWrites().newGroup()) {
      group.run(session -> session.execute("INSERT INTO t VALUES (2, 2, 2)"));
      assertThatThrownBy(() ->
              group.run(session -> {
                session.execute("DROP TABLE t");
                return session.execute("SELECT nothing");
              }))
          .isInstanceOf(SqliteException.class);
      group.run(session -> session.execute("INSERT INTO t VALUES (3, 3, 3)"));
      group.commit();
    }
    syncAll();
    assertThat(columns(b, "t")).isEqualTo("id x z");
    assertThat(rows(b, "SELECT * FROM t")).isEqualTo("1,2,3 2,2,2 3,3,3");
    assertThat(columns(b, "u")).isEmpty();
  }

  @Test
  void rowsOfRolledBackTableAreDiscarded() {
    a.transact(session -> {
      session.execute("CREATE TABLE t(id INTEGER PRIMARY KEY)");
      session.execute("INSERT INTO t VALUES (1)");
      session.savepoint("s");
      session.execute("CREATE TABLE u(id INTEGER PRIMARY KEY)");
      session.execute("INSERT INTO u VALUES (1), (2)");
      session.rollbackTo("s");
      session.execute("CREATE TABLE v(x, y, PRIMARY KEY (x, y))");
      return session.execute("INSERT INTO t VALUES (2)");
    });
    syncAll();
    assertThat(rows(b, "SELECT * FROM t")).isEqualTo("1 2");
  }

  @Test
  void localTableWithSameNameBlocksClusterTableUntilDropped() {
    Replica local = replica(Ddl.LOCAL);
    run(local, "CREATE TABLE t(x)");
    local.setDdlMode(Ddl.CLUSTER);
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, y)", "INSERT INTO t VALUES (1, 2)");
    sendAll(a, local);
    assertThat(columns(local, "t")).isEqualTo("x");
    assertThat(SchemaView.read(local.sql()).failures().get("t"))
        .contains("local table with a different definition");
    run(local, "DROP TABLE t");
    local.setDdlMode(Ddl.CLUSTER);
    assertThat(rows(local, "SELECT * FROM t")).isEqualTo("1,2");
    assertThat(SchemaView.read(local.sql()).failures()).isEmpty();
  }

  @Test
  void formerSchemaFileTableJoinsClusterSchemaOnFirstDdl() {
    for (Replica replica : replicas) {
      replica.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY, x)"));
      replica.applySchema(List.of());
    }
    run(a, "ALTER TABLE t DROP COLUMN x");
    syncAll();
    assertThat(columns(b, "t")).isEqualTo("id");
    run(b, "DROP TABLE t");
    syncAll();
    assertThat(columns(a, "t")).isEmpty();
  }

  @Test
  void objectsThatDependOnConcurrentlyDroppedColumnAreOmitted() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x, y)");
    syncAll();
    run(a, "ALTER TABLE t DROP COLUMN x");
    run(
        b,
        "CREATE INDEX t_x ON t(x)",
        "ALTER TABLE t ADD COLUMN twice AS (x || x)",
        "ALTER TABLE t ADD COLUMN z");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT name FROM pragma_table_xinfo('t') ORDER BY name"))
          .isEqualTo("id y z");
      assertThat(rows(replica, "SELECT 1 FROM sqlite_schema WHERE name = 't_x'")).isEmpty();
    }
  }

  /// A recovery keeps the definitions, but not the local record of those that the node has applied.
  @Test
  void schemaIsReadableWithoutRecordOfAppliedDefinitions() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)");
    a.sql().connection().exec("DROP TABLE __vg_followed");

    assertThat(SchemaView.read(a.sql()).tables()).extracting(SchemaView.Table::name).contains("t");
  }

  @Test
  void indexesOfTwoTablesCanSwapNames() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x)",
        "CREATE INDEX i ON t(x)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, x)",
        "CREATE INDEX j ON u(x)");
    syncAll();
    run(a, "DROP INDEX i", "DROP INDEX j", "CREATE INDEX i ON u(x)", "CREATE INDEX j ON t(x)");
    syncAll();
    assertThat(indexes(b)).isEqualTo("u.i t.j").isEqualTo(indexes(a));
    assertThat(SchemaView.read(b.sql()).failures()).isEmpty();
  }

  @Test
  void tableWinsNameConflictWithIndexOnAllNodes() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, x)");
    syncAll();
    run(a, "CREATE INDEX s ON t(x)", "CREATE INDEX v ON u(x)", "ALTER TABLE t ADD COLUMN y");
    run(
        b,
        "CREATE TABLE s(id INTEGER PRIMARY KEY)",
        "INSERT INTO s VALUES (1)",
        "CREATE TABLE v(id INTEGER PRIMARY KEY)",
        "INSERT INTO v VALUES (2)");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT s.id, v.id FROM s, v")).isEqualTo("1,2");
      assertThat(columns(replica, "t")).isEqualTo("id x y");
      assertThat(indexes(replica)).isEmpty();
      assertThat(SchemaView.read(replica.sql()).failures()).isEmpty();
    }
  }

  @Test
  void loserOfNameConflictAppearsWhenWinnerIsDropped() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x)",
        "CREATE TABLE u(id INTEGER PRIMARY KEY, x)",
        "CREATE TABLE w(id INTEGER PRIMARY KEY, x)");
    syncAll();
    run(
        a,
        "CREATE INDEX i ON t(x)",
        "CREATE INDEX s ON w(x)",
        "CREATE TABLE V(id INTEGER PRIMARY KEY)");
    run(
        b,
        "CREATE INDEX i ON u(x)",
        "CREATE TABLE s(id INTEGER PRIMARY KEY)",
        "CREATE TABLE v(id INTEGER PRIMARY KEY)");
    syncAll();
    assertThat(indexes(a)).isEqualTo("t.i").isEqualTo(indexes(b));
    run(
        a,
        "DROP INDEX i",
        "CREATE INDEX i ON t(id)",
        "DROP TABLE s",
        "CREATE TABLE s(id INTEGER PRIMARY KEY)");
    assertThat(indexes(a)).as("the name is reused in the same transaction").isEqualTo("t.i");
    run(a, "DROP INDEX i", "DROP TABLE s", "DROP TABLE V");
    syncAll();
    assertThat(indexes(a)).isEqualTo("u.i w.s").isEqualTo(indexes(b));
    assertThat(columns(a, "v")).isEqualTo("id").isEqualTo(columns(b, "v"));
  }

  private static String indexes(Replica replica) {
    return rows(
        replica,
        "SELECT tbl_name || '.' || name FROM sqlite_schema"
            + " WHERE type = 'index' AND length(name) = 1 ORDER BY name");
  }

  @Test
  void newClusterFromSnapshotKeepsDdlTables(@TempDir Path directory) {
    Path file = directory.resolve("copy.db");
    var clock = new HybridClock(() -> 1_000_000_000L);
    try (Replica node = Replica.open(ReplicaConfig.file(file, new ActorId(7, 7)), clock)) {
      node.setDdlMode(Ddl.CLUSTER);
      run(node, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)", "INSERT INTO t VALUES (1, 2)");
    }
    SnapshotFile.removeActorId(file, () -> false);
    SnapshotFile.resetForNewCluster(file, () -> false);
    try (Replica node = Replica.open(ReplicaConfig.file(file, new ActorId(8, 8)), clock)) {
      node.setDdlMode(Ddl.CLUSTER);
      run(node, "ALTER TABLE t ADD COLUMN y");
      sendAll(node, a);
    }
    assertThat(rows(a, "SELECT * FROM t")).isEqualTo("1,2,null");
  }

  @Test
  void nodeInLocalModeRelaysDdlAndAppliesItInClusterMode() {
    Replica local = replica(Ddl.LOCAL);
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x)", "INSERT INTO t VALUES (1, 2)");
    sendAll(a, local);
    run(a, "ALTER TABLE t ADD COLUMN y DEFAULT 5");
    sendAll(a, local);
    assertThat(columns(local, "t")).isEmpty();
    sendAll(local, b);
    assertThat(rows(b, "SELECT * FROM t")).isEqualTo("1,2,5");
    assertThat(local.digest().clocks()).isEqualTo(a.digest().clocks());
    local.setDdlMode(Ddl.CLUSTER);
    assertThat(rows(local, "SELECT * FROM t")).isEqualTo("1,2,5");
    assertThat(local.digest()).isEqualTo(a.digest());
  }
}
