package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests foreign keys between tables that are created with DDL.
class ClusterForeignKeyTest {
  private static final String PARENT = "CREATE TABLE p(id INTEGER PRIMARY KEY)";
  private static final String CHILD =
      "CREATE TABLE c(id INTEGER PRIMARY KEY, p INTEGER REFERENCES p ON DELETE CASCADE)";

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
  void close() {
    replicas.forEach(Replica::close);
  }

  private static long count(Replica replica, String from) {
    return replica.sql().queryLong("SELECT count(*) FROM " + from);
  }

  private static void assertRejected(Replica replica, String statement, String reason) {
    assertThatThrownBy(() -> run(replica, statement))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void foreignKeyIsEnforcedOnAllNodes() {
    run(a, PARENT, CHILD, "INSERT INTO p VALUES (1)");
    Peers.sendMissing(a, b);
    run(b, "INSERT INTO c VALUES (1, 1)");
    assertRejected(b, "INSERT INTO c VALUES (2, 2)", "FOREIGN KEY constraint failed");
    run(b, "DELETE FROM p");
    Peers.sendMissing(b, a);
    assertThat(count(a, "c")).isZero();
  }

  @Test
  void foreignKeyMayReferenceTableCreatedLater() {
    run(a, CHILD, "INSERT INTO c VALUES (1, 1), (2, 2)", "ALTER TABLE c ADD COLUMN x");
    Peers.sendMissing(a, b);
    run(b, PARENT, "INSERT INTO p VALUES (1)");
    Peers.sendMissing(b, a);
    for (Replica replica : replicas) {
      assertThat(count(replica, "verdigris_conflicts WHERE key = 2")).isEqualTo(1);
      assertThat(count(replica, "verdigris_conflicts")).isEqualTo(1);
      assertRejected(replica, "INSERT INTO c VALUES (3, 3, 0)", "FOREIGN KEY constraint");
    }
  }

  @Test
  void referencingMissingTableReturnsNotice() {
    a.transact(session -> {
      session.execute(CHILD);
      assertThat(session.takeNotice())
          .contains("table c references tables that do not exist yet (p)");
      session.execute(PARENT);
      assertThat(session.takeNotice()).isNull();
      session.execute("ALTER TABLE c ADD COLUMN x");
      assertThat(session.takeNotice()).isNull();
      return true;
    });
  }

  @Test
  void droppingParentTableCascadesAndChildTablesStayWritable() {
    run(
        a,
        PARENT,
        CHILD,
        "CREATE TABLE k(id INTEGER PRIMARY KEY, p INTEGER REFERENCES p)",
        "INSERT INTO p VALUES (1)",
        "INSERT INTO c VALUES (1, 1)",
        "INSERT INTO k VALUES (1, 1)");
    Peers.sendMissing(a, b);
    assertRejected(b, "DROP TABLE p", "FOREIGN KEY constraint failed");
    run(b, "DELETE FROM k", "DROP TABLE p");
    Peers.sendMissing(b, a);
    for (Replica replica : replicas) {
      assertThat(count(replica, "c")).isZero();
      run(replica, "INSERT INTO c(p) VALUES (5)");
    }
  }

  @Test
  void foreignKeyToNonKeyColumnIsRejected() {
    run(a, "CREATE TABLE p(id INTEGER PRIMARY KEY, n TEXT)");
    assertRejected(
        a, "CREATE TABLE c(id INTEGER PRIMARY KEY, n TEXT REFERENCES p(n))", "reference (id)");
    assertRejected(
        a,
        "CREATE TABLE c(id INTEGER PRIMARY KEY, n TEXT REFERENCES p)",
        "declare the column as INTEGER");
  }

  @Test
  void ddlTableMayReferenceSchemaFileTable() {
    for (Replica replica : replicas) {
      replica.applySchema(List.of(PARENT));
    }
    run(a, CHILD, "INSERT INTO p VALUES (1), (2)", "INSERT INTO c VALUES (1, 1), (2, 2)");
    Peers.sendMissing(a, b);
    assertRejected(b, "INSERT INTO c VALUES (3, 3)", "FOREIGN KEY constraint failed");
    run(b, "DELETE FROM p WHERE id = 1");
    Peers.sendMissing(b, a);
    assertThat(count(a, "c")).isEqualTo(1);
    assertRejected(
        a,
        "CREATE TABLE k(id INTEGER PRIMARY KEY, p TEXT REFERENCES p)",
        "declare the column as INTEGER");
  }

  @Test
  void foreignKeyIsEnforcedOnceSchemaFileTableExists() {
    a.applySchema(List.of(PARENT));
    run(a, CHILD, "INSERT INTO p VALUES (1)");
    Peers.sendMissing(a, b);
    run(b, "INSERT INTO c VALUES (1, 1), (2, 2)");
    b.applySchema(List.of(PARENT));
    b.core().schema().reconcileWithCluster();
    assertThat(count(b, "verdigris_conflicts WHERE key = 2")).isEqualTo(1);
    assertRejected(b, "INSERT INTO c VALUES (3, 3)", "FOREIGN KEY constraint failed");
  }

  @Test
  void childStaysWritableAfterParentIsRemovedFromSchemaFiles() {
    a.applySchema(List.of(PARENT));
    run(a, CHILD, "INSERT INTO p VALUES (1)", "INSERT INTO c VALUES (1, 1)");
    a.applySchema(SchemaText.all("schema", List.of()), Permission.DESTRUCTIVE);
    a.core().schema().reconcileWithCluster();
    run(a, "INSERT INTO c VALUES (2, 2)");
    assertThat(count(a, "c")).isEqualTo(2);
    assertThat(count(a, "verdigris_conflicts")).isZero();
  }

  @Test
  void childStaysWritableWhileParentCannotBeCreatedLocally() {
    Replica local = replica(Ddl.LOCAL);
    run(local, "CREATE TABLE p(x)");
    local.setDdlMode(Ddl.CLUSTER);
    run(a, PARENT, CHILD, "INSERT INTO p VALUES (1)", "INSERT INTO c VALUES (1, 1)");
    Peers.sendMissing(a, local);
    assertThat(count(local, "c")).isEqualTo(1);
    run(local, "INSERT INTO c VALUES (2, 1)");
    run(a, "INSERT INTO c VALUES (3, 1)");
    Peers.sendMissing(a, local);
    assertThat(count(local, "c")).isEqualTo(3);
    run(local, "DROP TABLE p");
    assertRejected(local, "INSERT INTO c VALUES (4, 4)", "FOREIGN KEY constraint failed");
  }

  @Test
  void foreignKeyToLocalTableIsRejected() {
    Replica plain = replica(Ddl.LOCAL);
    run(plain, PARENT);
    plain.setDdlMode(Ddl.CLUSTER);
    assertRejected(plain, CHILD, "which is a local table");
  }
}
