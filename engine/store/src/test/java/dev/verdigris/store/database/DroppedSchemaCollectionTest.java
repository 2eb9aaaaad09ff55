package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.HiddenSchemaReader;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.model.ActorId;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.VerifyOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that tombstone GC removes what dropped tables and columns leave behind, and nothing else.
class DroppedSchemaCollectionTest {
  private static final String CREATE = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)";
  private static final String FILL =
      "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2500)"
          + " INSERT INTO t SELECT i, i, 'secret' FROM n";
  private static final String SHADOW_VALUES = "SELECT count(*) FROM __vg_attic";
  private static final String ABSENT_TABLES = "SELECT name FROM __vg_table WHERE NOT present";
  private static final String COLUMN_IDS =
      "SELECT c.id FROM __vg_column c JOIN __vg_table t ON t.id = c.tbl WHERE t.name = 't'";

  private long seconds = 1_800_000_000;
  private final List<Replica> opened = new ArrayList<>();
  private final Replica one = open(Ddl.CLUSTER);
  private final Replica two = open(Ddl.CLUSTER);

  private Replica open(Ddl mode) {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(0, opened.size() + 1)),
            new HybridClock(() -> seconds * 1_000_000_000));
    replica.setDdlMode(mode);
    opened.add(replica);
    return replica;
  }

  @AfterEach
  void close() {
    Replicas.checkAndClose(opened);
  }

  private void write(Replica replica, String... statements) {
    seconds++;
    replica.transact(session -> {
      List.of(statements).forEach(session::execute);
      return true;
    });
  }

  private void syncAll() {
    opened.forEach(from -> opened.forEach(to -> Peers.sendMissing(from, to)));
  }

  private Replica join(Replica source) {
    Replica joiner = open(Ddl.CLUSTER);
    Peers.sendMissing(source, joiner);
    return joiner;
  }

  /// The first scan raises the initial causal length and removes cells. The second removes tombstones
  /// and frees column IDs.
  private static void collect(Replica replica, long before) {
    replica.reap(_ -> new Reaper.Rule(before, null));
    replica.reap(_ -> new Reaper.Rule(before, null));
  }

  private void collect(Replica replica) {
    collect(replica, seconds + 1);
  }

  @Test
  void droppedTableIsRemovedAfterTheRetention() {
    write(one, CREATE, FILL);
    write(one, "DROP TABLE t");
    syncAll();
    for (Replica replica : List.of(one, two)) {
      collect(replica, seconds);
      assertThat(Rows.text(replica, ABSENT_TABLES)).isEqualTo("t");
      collect(replica);
      assertThat(Rows.text(replica, ABSENT_TABLES)).isEmpty();
    }
    Replica joiner = join(one);
    assertThat(Rows.text(joiner, ABSENT_TABLES)).isEmpty();
    assertThat(joiner.versionVector()).isEqualTo(two.versionVector());

    // The new table gets the ID of the removed one.
    write(two, "CREATE TABLE t(x, y, PRIMARY KEY (x, y))", "INSERT INTO t VALUES (1, 2)");
    syncAll();
    assertThat(Rows.text(join(one), "SELECT * FROM t")).isEqualTo("1,2");
  }

  @Test
  void lateWriteDoesNotReviveARemovedTable() {
    write(one, CREATE, "INSERT INTO t VALUES (1, 1, 1)");
    syncAll();
    write(one, "DROP TABLE t");
    write(two, "ALTER TABLE t ADD COLUMN c", "INSERT INTO t VALUES (2, 2, 2, 2)");
    Peers.sendMissing(one, two);
    collect(one);
    assertThat(Rows.text(one, ABSENT_TABLES)).isEmpty();
    syncAll();
    for (Replica replica : List.of(one, two, join(one))) {
      collect(replica);
      assertThat(Rows.text(replica, "SELECT name FROM sqlite_schema WHERE name = 't'")).isEmpty();
      assertThat(replica.digest().clocks()).isEqualTo(one.digest().clocks());
    }
  }

  @Test
  void newestLocalVersionOutlivesItsTable() {
    write(one, CREATE);
    syncAll();
    write(two, "INSERT INTO t VALUES (1, 1, 1)");
    syncAll();
    write(one, "DROP TABLE t");
    syncAll();
    collect(two);
    try (Replica restarted =
        Replica.open(ReplicaConfig.image(two.image()), new HybridClock(() -> 0))) {
      assertThat(restarted.versionVector()).isEqualTo(one.versionVector());
    }
    write(two, CREATE);
    collect(two);
    assertThat(Rows.text(two, ABSENT_TABLES)).isEmpty();
  }

  @Test
  void whatAwaitsCollectionIsNotReportedAsMissingFromTheSchema() {
    write(one, CREATE, FILL);
    write(one, "ALTER TABLE t DROP COLUMN b");
    assertThat(Rows.text(one, SHADOW_VALUES)).isEqualTo("2500");
    assertThat(HiddenSchemaReader.read(one.core().engine().sql()).absent()).isEmpty();

    write(one, "DROP TABLE t");
    assertThat(Rows.text(one, ABSENT_TABLES)).isNotEmpty();
    assertThat(HiddenSchemaReader.read(one.core().engine().sql()).absent()).isEmpty();
  }

  @Test
  void droppedColumnIsRemovedAfterTheRetention() {
    Replica withoutDdl = open(Ddl.LOCAL);
    write(one, CREATE, FILL);
    write(one, "ALTER TABLE t DROP COLUMN b");
    syncAll();
    collect(one, seconds);
    assertThat(Rows.text(one, SHADOW_VALUES)).isEqualTo("2500");
    for (Replica replica : List.of(one, two, withoutDdl)) {
      collect(replica);
      assertThat(Rows.text(replica, SHADOW_VALUES + " WHERE value = 'secret'")).isEqualTo("0");
      assertThat(replica.digest().clocks()).isEqualTo(one.digest().clocks());
    }
    assertThat(HiddenSchemaReader.read(one.core().engine().sql()).absent()).isEmpty();
    assertThat(join(one).digest()).isEqualTo(one.digest());
  }

  @Test
  void rowsSurviveTheirLastColumn() {
    write(one, CREATE, "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2)");
    write(one, "UPDATE t SET a = 3 WHERE id = 1");
    write(one, "ALTER TABLE t DROP COLUMN b");
    syncAll();
    collect(one);
    write(one, "ALTER TABLE t DROP COLUMN a");
    syncAll();
    for (Replica replica : List.of(one, two)) {
      collect(replica);
      replica.pruneLog();
      assertThat(Rows.text(replica, SHADOW_VALUES)).isEqualTo("0");
      assertThat(Rows.text(join(replica), "SELECT * FROM t")).isEqualTo("1 2");
      assertThat(replica.digest()).isEqualTo(one.digest());
    }
  }

  @Test
  void newColumnsReuseTheIdsOfCollectedOnesWithoutTheirValues() {
    write(one, CREATE, "INSERT INTO t VALUES (1, 1, 'first')");
    for (int round = 0; round < 5; round++) {
      write(one, "ALTER TABLE t DROP COLUMN b");
      syncAll();
      collect(one);
      collect(two);
      write(one, "ALTER TABLE t ADD COLUMN b DEFAULT 'new'", "INSERT INTO t VALUES (2, 2, 'own')");
      syncAll();
      for (Replica replica : List.of(one, two)) {
        assertThat(Rows.text(replica, "SELECT * FROM t")).isEqualTo("1,1,new 2,2,own");
        assertThat(Rows.text(replica, COLUMN_IDS)).isEqualTo("0 1");
      }
      write(two, "UPDATE t SET b = 'written'", "DELETE FROM t WHERE id = 2");
      syncAll();
    }
  }

  @Test
  void valuesThatASchemaFileWritesAfterTheDropAreKept() {
    write(one, CREATE, "INSERT INTO t VALUES (1, 1, 'dropped')");
    write(one, "ALTER TABLE t DROP COLUMN b");
    Replica withFile = open(Ddl.LOCAL);
    withFile.applySchema(List.of(CREATE));
    syncAll();
    write(withFile, "INSERT INTO t VALUES (2, 2, 'later')");
    syncAll();
    collect(one);
    collect(withFile);
    assertThat(Rows.text(withFile, "SELECT b FROM t")).isEqualTo("dropped later");
    assertThat(Rows.text(one, "SELECT value FROM __vg_attic")).isEqualTo("later");
  }

  @Test
  void valueThatArrivesBetweenTheScanAndTheRemovalIsKept() {
    write(one, CREATE, "INSERT INTO t VALUES (1, 1, 'dropped'), (2, 2, 'dropped')");
    write(one, "ALTER TABLE t DROP COLUMN b");
    Replica withFile = open(Ddl.LOCAL);
    withFile.applySchema(List.of(CREATE));
    syncAll();
    var reaper = new Reaper(one.sql());
    var scans = new ArrayList<Reaper.ScanResult>();
    for (var at = Reaper.Position.START; at != null; at = scans.getLast().next()) {
      scans.add(reaper.scan(at, 100, _ -> new Reaper.Rule(Long.MAX_VALUE, null)));
    }
    write(withFile, "UPDATE t SET b = 'later' WHERE id = 1");
    syncAll();
    scans.forEach(one.core().tombstones()::remove);
    assertThat(Rows.text(one, "SELECT value FROM __vg_attic")).isEqualTo("later");
  }

  @Test
  void verificationIgnoresCollectedCellsButFindsOtherDifferences() throws InterruptedException {
    try (var cluster = new VerifiedCluster(3)) {
      cluster.replicas.forEach(replica -> replica.setDdlMode(Ddl.CLUSTER));
      cluster.write(0, CREATE);
      cluster.write(0, "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2)");
      cluster.syncAll();
      cluster.writeEverywhere(0, "ALTER TABLE t DROP COLUMN b");
      collect(cluster.get(0), Long.MAX_VALUE);
      assertThat(cluster.read(0, SHADOW_VALUES)).containsExactly("0");
      assertThat(cluster.verify(0, 1, VerifyOptions.Repair.ALL)).isEmpty();
      assertThat(cluster.verify(1, 0, VerifyOptions.Repair.ALL)).isEmpty();

      cluster.damage(0, "UPDATE t SET a = 9 WHERE id = 2");
      assertThat(cluster.verify(0, 1, VerifyOptions.Repair.ALL))
          .containsExactly("0 (2) ALTERED_VALUE REPAIRED");
      assertThat(cluster.read(0, "SELECT a FROM t")).containsExactly("1", "2");
    }
  }

  /// The last replica never collects, as if it ran an earlier release.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  @Tag("long")
  void replicasShowTheSameRowsRegardlessOfCollectionTiming(long seed) {
    var random = new SplittableRandom(seed);
    Replica keeper = open(Ddl.CLUSTER);
    write(one, CREATE);
    syncAll();
    for (int round = 0; round < 25; round++) {
      long stable = seconds;
      String column = random.nextBoolean() ? "a" : "b";
      for (Replica replica : opened) {
        int id = random.nextInt(6);
        write(
            replica,
            "INSERT OR IGNORE INTO t(id, a, b) VALUES (%d, 0, 0)".formatted(id),
            "UPDATE t SET %s = %d WHERE id = %d".formatted(column, round, random.nextInt(6)));
        switch (random.nextInt(8)) {
          case 0, 1 ->
              write(replica, "ALTER TABLE t DROP COLUMN " + column, "ALTER TABLE t ADD " + column);
          case 2 -> write(replica, "DELETE FROM t WHERE id = " + random.nextInt(6));
          default -> {}
        }
        if (replica != keeper && random.nextBoolean()) {
          collect(replica, stable);
        }
      }
      syncAll();
      if (random.nextInt(8) == 0) {
        write(opened.get(random.nextInt(3)), "DROP TABLE t", CREATE);
        syncAll();
      }
    }
    collect(one);
    for (Replica replica : List.of(one, two, join(one), join(two))) {
      assertThat(replica.digest().rows()).isEqualTo(keeper.digest().rows());
    }
    assertThat(Long.parseLong(Rows.text(one, SHADOW_VALUES)))
        .isLessThanOrEqualTo(Long.parseLong(Rows.text(keeper, SHADOW_VALUES)));
  }
}
