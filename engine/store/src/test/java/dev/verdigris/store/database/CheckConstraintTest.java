package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `CHECK` constraints. Each node enforces them on its clients, merges the rows that violate
/// them, and lists those rows.
class CheckConstraintTest {
  private static final String STAY =
      "CREATE TABLE stay(id INTEGER PRIMARY KEY, lo INT, hi INT, note TEXT, CHECK (lo <= hi))";
  private static final String PAYMENT = "CREATE TABLE payment(id INTEGER PRIMARY KEY)";
  private static final String LISTED =
      "SELECT kind, table_name, key, columns, value, other_key FROM verdigris_conflicts";
  private static final String ALL_CONFLICTS = "SELECT *, hex(pk) FROM verdigris_conflicts";

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica a = group.open();
  private final Replica b = group.open();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  private void createViolation() {
    run(a, STAY, PAYMENT, "INSERT INTO stay VALUES (1, 1, 10, '')");
    sync(a, b);
    run(a, "UPDATE stay SET lo = 8", "INSERT INTO payment VALUES (1)");
    run(b, "UPDATE stay SET hi = 3", "INSERT INTO payment VALUES (2)");
    sync(a, b);
  }

  @Test
  void violatingRowIsMergedAndListedOnAllNodes() {
    createViolation();
    Replica late = group.open();
    sync(a, late);
    for (Replica replica : List.of(a, b, late)) {
      assertThat(text(replica, "SELECT lo, hi FROM stay")).isEqualTo("8,3");
      assertThat(text(replica, "SELECT id FROM payment")).isEqualTo("1 2");
      assertThat(text(replica, LISTED)).isEqualTo("check,stay,1,lo, hi,8, 3,lo <= hi");
      assertThat(text(replica, ALL_CONFLICTS)).isEqualTo(text(a, ALL_CONFLICTS));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE stay SET hi = 9",
        "DELETE FROM stay",
        "REPLACE INTO stay VALUES (1, 1, 2, '')"
      })
  void laterWriteResolvesConflictOnAllNodes(String fix) {
    createViolation();
    run(a, fix);
    assertThat(text(a, LISTED)).isEmpty();
    sync(a, b);
    assertThat(text(b, LISTED)).isEmpty();
  }

  @Test
  void clientsAreStillCheckedButMayWriteOtherColumns() {
    createViolation();
    for (String write :
        List.of("UPDATE stay SET hi = 4", "INSERT INTO stay VALUES (2, 2, 1, '')")) {
      assertThatThrownBy(() -> run(a, write)).hasMessageContaining("CHECK constraint failed");
    }
    run(a, "UPDATE stay SET note = 'call the guest'", "UPDATE stay SET id = 7");
    sync(a, b);
    assertThat(text(b, "SELECT * FROM stay")).isEqualTo("7,8,3,call the guest");
    assertThat(text(b, "SELECT key FROM verdigris_conflicts")).isEqualTo("7");
    assertThat(text(a, ALL_CONFLICTS)).isEqualTo(text(b, ALL_CONFLICTS));
  }

  @Test
  void constraintAddedDuringPartitionListsConcurrentRows() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT)");
    sync(a, b);
    run(a, "ALTER TABLE t ADD CONSTRAINT positive CHECK (n > 0)");
    run(b, "INSERT INTO t VALUES (1, -1), (2, 2)");
    sync(a, b);
    for (Replica replica : List.of(a, b)) {
      assertThat(text(replica, "SELECT * FROM t")).isEqualTo("1,-1 2,2");
      assertThat(text(replica, LISTED)).isEqualTo("check,t,1,n,-1,positive");
      assertThatThrownBy(() -> run(replica, "INSERT INTO t VALUES (3, 0)"))
          .hasMessageContaining("positive");
    }
    run(b, "ALTER TABLE t DROP CONSTRAINT positive");
    sync(a, b);
    assertThat(text(a, LISTED) + text(b, LISTED)).isEmpty();
  }

  @Test
  void listedRowDoesNotPreventMigrationButNewViolationDoes() {
    createViolation();
    run(
        a,
        "ALTER TABLE stay ADD COLUMN n INT DEFAULT 1 CHECK (n > 0)",
        "ALTER TABLE stay ALTER COLUMN note SET NOT NULL");
    assertThatThrownBy(() -> run(a, "ALTER TABLE stay ADD CONSTRAINT small CHECK (lo < 5)"))
        .hasMessageContaining("CHECK constraint failed: small in the row with key [1]");
    sync(a, b);
    assertThat(text(b, "SELECT lo, hi, n FROM stay")).isEqualTo("8,3,1");
    assertThat(text(b, LISTED)).isEqualTo(text(a, LISTED)).startsWith("check,stay,1");
    run(a, "DROP TABLE stay");
    sync(a, b);
    assertThat(text(a, LISTED) + text(b, LISTED)).isEmpty();
  }

  @Test
  void conditionThatFailsWithErrorIsViolated() {
    Replica lax = group.open("CREATE TABLE t(id INTEGER PRIMARY KEY, doc TEXT)");
    Replica strict =
        group.open("CREATE TABLE t(id INTEGER PRIMARY KEY, doc TEXT CHECK (doc ->> 'n' > 0))");
    run(lax, "INSERT INTO t VALUES (1, 'not JSON'), (2, '{\"n\": 1}')");
    sync(lax, strict);
    assertThat(text(strict, "SELECT id FROM t")).isEqualTo("1 2");
    assertThat(text(strict, "SELECT kind, key FROM verdigris_conflicts")).isEqualTo("check,1");
  }

  @Test
  void uniqueValueReturnsEvenIfItViolatesCheck() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, seat INT UNIQUE, most INT, CHECK (seat <= most))");
    sync(a, b);
    run(a, "INSERT INTO t VALUES (1, 5, 9)");
    run(b, "INSERT INTO t VALUES (2, 5, 9)");
    sync(a, b);
    run(a, "UPDATE t SET most = 3 WHERE id = 2");
    run(a, "DELETE FROM t WHERE id = 1");
    sync(a, b);
    for (Replica replica : List.of(a, b)) {
      assertThat(text(replica, "SELECT * FROM t")).isEqualTo("2,5,3");
      assertThat(text(replica, "SELECT kind, key FROM verdigris_conflicts")).isEqualTo("check,2");
    }
  }

  @Test
  void snapshotAndNewClusterKeepViolatingRow(@TempDir Path directory) throws IOException {
    createViolation();
    Path snapshot = Files.write(directory.resolve("snapshot.db"), a.image());
    try (Replica joined =
        PeerSnapshot.receive(
            snapshot, new ActorId(2, 1), new HybridClock(() -> 1L << 60), () -> false)) {
      assertThat(text(joined, ALL_CONFLICTS)).isEqualTo(text(a, ALL_CONFLICTS));
    }
    Path backup = Files.write(directory.resolve("backup.db"), a.image());
    SnapshotFile.resetForNewCluster(backup, () -> false);
    assertThat(text(group.open(ReplicaConfig.file(backup, new ActorId(2, 2))), LISTED))
        .isEqualTo(text(a, LISTED));
  }

  @Test
  void databaseCheckReportsUnlistedViolation() {
    createViolation();
    try (Replica copy =
        Replica.open(ReplicaConfig.image(a.image()), new HybridClock(() -> 1L << 60))) {
      copy.connection().exec("DELETE FROM verdigris_conflicts");
      assertThat(Checker.check(copy.connection(), CheckProgress.NONE).findings().toString())
          .contains("violates a CHECK constraint but is not listed");
    }
  }
}
