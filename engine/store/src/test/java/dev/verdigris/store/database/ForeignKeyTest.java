package dev.verdigris.store.database;

import static dev.verdigris.store.database.Replicas.write;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests foreign keys under concurrent writes on partitioned replicas.
class ForeignKeyTest {
  private static final String PARENT = "CREATE TABLE p(id INTEGER PRIMARY KEY, n TEXT)";
  private static final String DEFERRED = "DEFERRABLE INITIALLY DEFERRED";

  private final AtomicLong nanos = new AtomicLong(1_700_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();

  private Replica open(long id, String... schema) {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(0, id)),
            new HybridClock(() -> nanos.addAndGet(1_000)));
    replica.applySchema(List.of(schema));
    opened.add(replica);
    return replica;
  }

  /// Returns two replicas that both had parents 1 and 2. The first has deleted parent 1 while the
  /// second inserted a child of it.
  private List<Replica> partitionedReplicas(String onDelete, String... more) {
    var schema =
        new ArrayList<>(
            List.of(
                PARENT,
                "CREATE TABLE c(id INTEGER PRIMARY KEY, "
                    + "p INTEGER DEFAULT 2 REFERENCES p "
                    + onDelete
                    + ", a TEXT)"));
    schema.addAll(List.of(more));
    Replica one = open(1, schema.toArray(String[]::new));
    Replica two = open(2, schema.toArray(String[]::new));
    write(one, "INSERT INTO p VALUES (1, 'x'), (2, 'y')");
    Peers.sendMissing(one, two);
    write(one, "DELETE FROM p WHERE id = 1");
    write(two, "INSERT INTO c VALUES (7, 1, 'a')");
    return List.of(one, two);
  }

  @AfterEach
  void close() {
    Replicas.checkAndClose(opened);
  }

  private static String conflicts(Replica replica) {
    return text(
        replica,
        "SELECT kind, table_name, key, columns, value, other_table, other_key"
            + " FROM verdigris_conflicts ORDER BY table_name, key");
  }

  @Test
  void orphanThatSqliteAdmitsInAReplaceIsListedOnItsWriter() {
    String column = "INTEGER REFERENCES t ON DELETE SET NULL";
    Replica one =
        open(1, "CREATE TABLE t(id INTEGER PRIMARY KEY, p %1$s, q %1$s)".formatted(column));

    write(one, "REPLACE INTO t (id, p) VALUES (1, 3)");

    assertThat(conflicts(one)).isEqualTo("reference,t,1,p,3,t,3");
  }

  @Test
  void localInsertWithMissingParentFails() {
    Replica one = partitionedReplicas("").getFirst();
    assertThatThrownBy(() -> write(one, "INSERT INTO c VALUES (1, 1, 'a')"))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("FOREIGN KEY constraint failed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      textBlock =
          """
          ON DELETE CASCADE     | ''
          ON DELETE SET NULL    | 7,null,a
          ON DELETE SET DEFAULT | 7,2,a
          """)
  void laterWriterRunsOnDeleteAction(String onDelete, String expected) {
    List<Replica> replicas = partitionedReplicas(onDelete);
    Replica one = replicas.getFirst();
    Replica two = replicas.getLast();
    Peers.sendMissing(two, one);
    assertThat(conflicts(one)).isEqualTo("reference,c,7,p,1,p,1");
    assertThat(text(one, "SELECT * FROM c")).isEqualTo("7,1,a");

    Peers.sendMissing(one, two);
    assertThat(text(two, "SELECT * FROM c")).isEqualTo(expected);
    Peers.sendMissing(two, one);
    assertThat(text(one, "SELECT * FROM c")).isEqualTo(expected);
    assertThat(conflicts(one) + conflicts(two)).isEmpty();
    assertThat(one.digest()).isEqualTo(two.digest());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          BLOB | x'00ff' | x'00'
          BLOB | x''     | x'00'
          REAL | 1.5     | 1.0
          REAL | 1.0     | 1.5
          """)
  void deletionOfParentWithBlobOrRealKeyCascadesOnlyToItsChildren(
      String type, String deleted, String kept) {
    String[] schema = {
      "CREATE TABLE p(id %s PRIMARY KEY)".formatted(type),
      "CREATE TABLE c(id INTEGER PRIMARY KEY, p %s REFERENCES p ON DELETE CASCADE)".formatted(type)
    };
    Replica one = open(1, schema);
    Replica two = open(2, schema);
    write(one, "INSERT INTO p VALUES (%s), (%s)".formatted(deleted, kept));
    Peers.sendMissing(one, two);
    write(one, "DELETE FROM p WHERE id = " + deleted);
    write(two, "INSERT INTO c VALUES (7, %s), (8, %s)".formatted(deleted, kept));
    Peers.sendMissing(one, two);
    assertThat(text(two, "SELECT id FROM c")).isEqualTo("8");
  }

  @ParameterizedTest
  @CsvSource({"''", "ON DELETE RESTRICT", "DEFERRABLE INITIALLY DEFERRED"})
  void orphanWithoutActionIsListedUntilClientFixesIt(String onDelete) {
    List<Replica> replicas = partitionedReplicas(onDelete);
    Replica one = replicas.getFirst();
    Replica two = replicas.getLast();
    Peers.sendMissing(two, one);
    Peers.sendMissing(one, two);

    for (Replica replica : replicas) {
      assertThat(replica.applyPendingActions()).isEmpty();
      assertThat(text(replica, "SELECT * FROM c")).isEqualTo("7,1,a");
      assertThat(conflicts(replica)).isEqualTo("reference,c,7,p,1,p,1");
    }
    write(one, "UPDATE c SET p = 2");
    assertThat(conflicts(one)).isEmpty();
    Peers.sendMissing(one, two);
    assertThat(conflicts(two)).isEmpty();
  }

  @Test
  void reinsertingParentResolvesTheConflict() {
    List<Replica> replicas = partitionedReplicas("");
    Replica one = replicas.getFirst();
    Replica two = replicas.getLast();
    Peers.sendMissing(two, one);
    Peers.sendMissing(one, two);
    write(one, "INSERT INTO p VALUES (1, 'again')");
    assertThat(conflicts(one)).isEmpty();
    Peers.sendMissing(one, two);
    assertThat(conflicts(two)).isEmpty();
  }

  @Test
  void childArrivingBeforeParentIsKept() {
    String child =
        "CREATE TABLE c(id INTEGER PRIMARY KEY, p INTEGER NOT NULL DEFAULT 0 "
            + "REFERENCES p(id) ON DELETE CASCADE)";
    Replica one = open(1, PARENT, child);
    Replica two = open(2, PARENT, child);
    Replica three = open(3, PARENT, child);
    write(one, "INSERT INTO p VALUES (1, 'x')");
    Peers.sendMissing(one, two);
    write(two, "INSERT INTO c VALUES (7, 1)");
    three.apply(Peers.writtenBy(two));
    assertThat(conflicts(three)).isEqualTo("reference,c,7,p,1,p,1");

    three.apply(Peers.writtenBy(one));
    assertThat(conflicts(three)).isEmpty();
    assertThat(text(three, "SELECT * FROM c")).isEqualTo("7,1");
  }

  @Test
  void cascadeOnOrphanDeletesItsChildren() {
    List<Replica> replicas =
        partitionedReplicas(
            "ON DELETE CASCADE",
            "CREATE TABLE g(id INTEGER PRIMARY KEY,"
                + " c INTEGER REFERENCES c(id) ON DELETE CASCADE)");
    Replica one = replicas.getFirst();
    Replica two = replicas.getLast();
    write(two, "INSERT INTO g VALUES (1, 7), (2, 7)");
    Peers.sendMissing(one, two);
    Peers.sendMissing(two, one);
    assertThat(text(one, "SELECT * FROM c, g")).isEmpty();
    assertThat(one.digest()).isEqualTo(two.digest());
  }

  @Test
  void orphanIsKeptIfItsChildrenForbidDeletion() {
    List<Replica> replicas =
        partitionedReplicas(
            "ON DELETE CASCADE",
            "CREATE TABLE g(id INTEGER PRIMARY KEY,"
                + " c INTEGER REFERENCES c(id) DEFERRABLE INITIALLY DEFERRED)");
    Replica one = replicas.getFirst();
    Replica two = replicas.getLast();
    write(two, "INSERT INTO g VALUES (1, 7)", "INSERT INTO c VALUES (8, 1, 'b')");
    Peers.sendMissing(one, two);
    assertThat(text(two, "SELECT * FROM c")).isEqualTo("7,1,a");
    Peers.sendMissing(two, one);
    assertThat(conflicts(one)).isEqualTo("reference,c,7,p,1,p,1");
    assertThat(conflicts(two)).isEqualTo(conflicts(one));
  }

  /// The deleted row is referenced by both a local table and a replicated one.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ON DELETE CASCADE     | ''
          ON DELETE SET NULL    | 9,null
          ON DELETE SET DEFAULT | 9,2
          """)
  void localTableRunsOnDeleteActionForRemoteDeletion(String onDelete, String expected) {
    List<Replica> replicas = partitionedReplicas("");
    Replica one = replicas.getFirst();
    Replica two = replicas.getLast();
    String plain = "CREATE TABLE plain(id, p INTEGER DEFAULT 2 REFERENCES p(id) " + onDelete + ")";
    write(two, plain, "INSERT INTO plain VALUES (9, 1)");
    Peers.sendMissing(one, two);
    assertThat(text(two, "SELECT * FROM plain")).isEqualTo(expected);
    assertThat(conflicts(two)).isEqualTo("reference,c,7,p,1,p,1");
  }

  @Test
  void localTableWithoutActionKeepsItsRowButNotTheDeletedParent() {
    List<Replica> replicas = partitionedReplicas("ON DELETE CASCADE");
    Replica one = replicas.getFirst();
    Replica two = replicas.getLast();
    write(two, "CREATE TABLE plain(p INTEGER REFERENCES p(id))", "INSERT INTO plain VALUES (1)");
    write(one, "INSERT INTO p VALUES (3, 'z')");
    Peers.sendMissing(one, two);
    assertThat(text(two, "SELECT id FROM p")).isEqualTo("2 3");
    assertThat(text(two, "SELECT * FROM c")).isEmpty();
    assertThat(text(two, "SELECT * FROM plain")).isEqualTo("1");
  }

  /// SQLite only counts violations, and a placeholder in a foreign key is one.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM u WHERE id = 2",
        "UPDATE u SET p = 3 WHERE id = 2",
        "INSERT INTO p SELECT p, 'placeholder' FROM u WHERE id = 2"
      })
  void newOrphanIsListedIfItsTransactionAlsoRepairsAPlaceholder(String repair) {
    List<Replica> replicas =
        partitionedReplicas(
            DEFERRED,
            "CREATE TABLE u(id INTEGER PRIMARY KEY, p INTEGER NOT NULL UNIQUE REFERENCES p %s)"
                .formatted(DEFERRED));
    Replica one = replicas.getFirst();
    Replica two = replicas.getLast();
    write(one, "INSERT INTO u VALUES (1, 2)", "INSERT INTO p VALUES (3, 'z')");
    write(two, "INSERT INTO u VALUES (2, 2)", "DELETE FROM c");
    Peers.sendMissing(one, two);
    assertThat(conflicts(two)).isEqualTo("unique,u,2,p,2,u,1");

    write(two, "INSERT INTO c VALUES (8, 9, 'b')", repair);
    Peers.sendMissing(two, one);
    assertThat(conflicts(two)).startsWith("reference,c,8,p,9,p,9").isEqualTo(conflicts(one));
  }

  @Test
  void newOrphanIsListedIfItsTransactionAlsoDeletesAnOrphanOfALocalTable() {
    List<Replica> replicas = partitionedReplicas(DEFERRED);
    Replica two = replicas.getLast();
    write(two, "CREATE TABLE plain(p INTEGER REFERENCES p %s)".formatted(DEFERRED));
    write(two, "INSERT INTO plain VALUES (1)", "DELETE FROM c");
    Peers.sendMissing(replicas.getFirst(), two);
    assertThat(conflicts(two)).isEmpty();

    write(two, "INSERT INTO c VALUES (8, 9, 'b')", "DELETE FROM plain");
    assertThat(conflicts(two)).isEqualTo("reference,c,8,p,9,p,9");
  }

  @Test
  void schemaFileCanAddAndRemoveForeignKeyWithoutDataLoss() {
    String plain = "CREATE TABLE c(id INTEGER PRIMARY KEY, p INTEGER)";
    Replica one = open(1, PARENT, plain);
    write(one, "INSERT INTO p VALUES (1, 'x')", "INSERT INTO c VALUES (1, 1), (2, 2)");
    one.applySchema(
        List.of(
            "CREATE TABLE c(id INTEGER PRIMARY KEY, p INTEGER, CONSTRAINT owned"
                + " FOREIGN KEY (p) REFERENCES p(id) DEFERRABLE INITIALLY DEFERRED)",
            PARENT));
    assertThat(conflicts(one)).isEqualTo("reference,c,2,p,2,p,2");
    one.applySchema(List.of(PARENT, plain));
    assertThat(conflicts(one)).isEmpty();
    assertThat(text(one, "SELECT * FROM c")).isEqualTo("1,1 2,2");
  }

  @Test
  void newClusterFromBackupListsOrphans(@TempDir Path directory) throws IOException {
    List<Replica> replicas = partitionedReplicas("");
    Replica one = replicas.getFirst();
    Peers.sendMissing(replicas.getLast(), one);
    Path backup = directory.resolve("backup.db");
    Files.write(backup, one.image());
    SnapshotFile.resetForNewCluster(backup, () -> false);
    Replica restarted =
        Replica.open(
            ReplicaConfig.file(backup, new ActorId(7, 7)),
            new HybridClock(() -> nanos.addAndGet(1_000)));
    opened.add(restarted);
    assertThat(conflicts(restarted)).isEqualTo("reference,c,7,p,1,p,1");
  }

  @Test
  void integrityCheckFindsUnlistedOrphans() {
    List<Replica> replicas = partitionedReplicas("");
    Replica one = replicas.getFirst();
    Peers.sendMissing(replicas.getLast(), one);
    one.connection().exec("UPDATE verdigris_conflicts SET kind = 'lost'");
    assertThat(Checker.check(one.connection(), CheckProgress.NONE).findings())
        .extracting(Object::toString)
        .containsExactly(
            "row: table \"c\", key (7): the row references a missing parent but is not listed as a"
                + " conflict");
    one.connection().exec("UPDATE verdigris_conflicts SET kind = 'reference'");
  }
}
