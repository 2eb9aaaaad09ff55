package dev.verdigris.store.database;

import static dev.verdigris.store.database.Replicas.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that tombstones which all replicas have seen are removed, and that their rows are not
/// resurrected.
class ReaperTest {
  private static final String SCHEMA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)";
  private static final Reaper.Rules ALL = _ -> new Reaper.Rule(Long.MAX_VALUE, null);

  private long unixNanos = 1_800_000_000_000_000_000L;
  private final HybridClock clock = new HybridClock(() -> unixNanos);
  private final List<Replica> opened = new ArrayList<>();
  private final Replica one = open(1);
  private final Replica two = open(2);

  private Replica open(long id) {
    Replica created = Replica.open(ReplicaConfig.memory(new ActorId(0, id)), clock);
    created.applySchema(List.of(SCHEMA));
    opened.add(created);
    return created;
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  private static String text(Replica replica, String query) {
    var text = new StringBuilder();
    try (Statement row = replica.connection().prepare(query)) {
      while (row.step()) {
        for (int i = 0; i < row.columnCount(); i++) {
          text.append(text.isEmpty() ? "" : " ").append(row.columnText(i));
        }
      }
    }
    return text.toString();
  }

  private static void syncAll(Replica a, Replica b) {
    Peers.sendMissing(a, b);
    Peers.sendMissing(b, a);
  }

  /// Scans twice, because the first scan only stores the marks.
  private static long reap(Replica replica, Reaper.Rules rules) {
    long removed = replica.reap(rules) + replica.reap(rules);
    replica.pruneLog();
    return removed;
  }

  private static void assertConsistent(Replica replica) {
    assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
  }

  @Test
  void collectedRowsLeaveNoMetadata() {
    write(
        one,
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3000) "
            + "INSERT INTO t SELECT i, i, i FROM n");
    for (int i = 1; i <= 50; i++) {
      write(one, "DELETE FROM t WHERE id = " + i);
    }
    write(one, "DELETE FROM t WHERE id > 50");
    write(one, "INSERT INTO t VALUES (5000, 1, 1)");
    syncAll(one, two);
    assertThat(reap(one, ALL)).isEqualTo(3_000);
    assertThat(text(one, "SELECT count(*) FROM t__vg_clock")).isEqualTo("1");
    assertThat(text(one, "SELECT count(*) FROM __vg_log")).isEqualTo("1");
    assertThat(two.digest().tombstones()).isNotEqualTo(one.digest().tombstones());
    assertThat(two.digest().clocks()).isEqualTo(one.digest().clocks());
    assertConsistent(one);
    Replica joiner = open(3);
    Peers.sendMissing(one, joiner);
    assertThat(text(joiner, "SELECT id FROM t")).isEqualTo("5000");
    assertThat(joiner.versionVector()).isEqualTo(one.versionVector());
  }

  @Test
  void reinsertedKeyWinsOverTombstoneOnAnotherReplica() {
    write(one, "INSERT INTO t VALUES (1, 'old', 'old')");
    write(one, "DELETE FROM t");
    syncAll(one, two);
    reap(one, ALL);
    write(one, "INSERT INTO t VALUES (1, 'new', 'new')", "UPDATE t SET b = 'newer'");
    syncAll(one, two);
    assertThat(text(two, "SELECT * FROM t")).isEqualTo("1 new newer");
    assertThat(two.digest()).isEqualTo(one.digest());
    write(two, "UPDATE t SET a = 'from two'");
    write(one, "DELETE FROM t");
    syncAll(one, two);
    assertThat(text(one, "SELECT * FROM t")).isEmpty();
    assertThat(reap(two, ALL)).isEqualTo(1);
    write(two, "INSERT INTO t(id) VALUES (1)");
    syncAll(one, two);
    assertThat(text(one, "SELECT * FROM t")).isEqualTo("1 null null");
    assertThat(two.digest()).isEqualTo(one.digest());
    assertConsistent(one);
    assertConsistent(two);
  }

  @Test
  void onlyOldTombstonesMatchingTheFilterAreRemoved() {
    write(one, "INSERT INTO t(id) VALUES (1), (2), (3), (4)");
    write(one, "DELETE FROM t WHERE id < 3");
    unixNanos += Duration.ofDays(1).toNanos();
    long between = unixNanos / 1_000_000_000;
    write(one, "DELETE FROM t WHERE id = 3");
    assertThat(reap(one, _ -> null)).isZero();
    assertThat(reap(one, _ -> new Reaper.Rule(between, "id <> 2 -- not two"))).isEqualTo(1);
    assertThat(text(one, "SELECT id FROM t__vg_clock")).isEqualTo("2 3 4");
  }

  /// Each replica removes the causally stable tombstones at different times.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  @Tag("long")
  void replicasConvergeRegardlessOfCollectionTiming(long seed) {
    var random = new SplittableRandom(seed);
    open(3);
    long stable = 0;
    for (int round = 0; round < 60; round++) {
      for (int i = random.nextInt(12); i > 0; i--) {
        write(opened.get(random.nextInt(3)), statement(random));
      }
      int a = random.nextInt(3);
      Peers.sendMissing(opened.get(a), opened.get((a + 1) % 3));
      if (random.nextInt(4) == 0) {
        for (int i = 0; i < 3; i++) {
          syncAll(opened.get(i), opened.get((i + 1) % 3));
        }
        unixNanos += 2_000_000_000;
        stable = unixNanos / 1_000_000_000;
      }
      long before = stable;
      opened.get(random.nextInt(3)).reap(_ -> new Reaper.Rule(before, null));
    }
    for (int i = 0; i < 4; i++) {
      syncAll(opened.get(i % 3), opened.get((i + 1) % 3));
    }
    for (Replica replica : opened) {
      assertThat(text(replica, "SELECT * FROM t")).isEqualTo(text(one, "SELECT * FROM t"));
      assertThat(replica.digest().clocks()).isEqualTo(one.digest().clocks());
      assertConsistent(replica);
    }
    assertThat(one.tables().initialLengths().of("t"))
        .as("tombstones were removed")
        .isGreaterThan(3);
  }

  private static String statement(SplittableRandom random) {
    int id = random.nextInt(12);
    return switch (random.nextInt(5)) {
      case 0 -> "INSERT OR REPLACE INTO t VALUES (" + id + ", " + random.nextInt(9) + ", 0)";
      case 1 -> "INSERT OR IGNORE INTO t(id) VALUES (" + id + ")";
      case 2 -> "UPDATE t SET b = " + random.nextInt(99) + " WHERE id = " + id;
      case 3 -> "UPDATE OR IGNORE t SET id = " + random.nextInt(12) + " WHERE id = " + id;
      default -> "DELETE FROM t WHERE id = " + id;
    };
  }
}
