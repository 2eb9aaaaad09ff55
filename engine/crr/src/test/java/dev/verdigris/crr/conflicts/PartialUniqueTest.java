package dev.verdigris.crr.conflicts;

import static dev.verdigris.crr.testing.TestDatabase.sendMissing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.testing.TestDatabase;
import dev.verdigris.crr.testing.TestDatabases;
import dev.verdigris.time.HybridClock;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the resolution of conflicts in partial unique indexes.
class PartialUniqueTest {
  private static final String TABLE =
      "CREATE TABLE t(id INTEGER PRIMARY KEY, email TEXT, place pg_int4 NOT NULL, gone INTEGER)";
  private static final List<String> SCHEMA =
      List.of(
          TABLE,
          "CREATE UNIQUE INDEX live_email ON t(email) WHERE email IS NOT NULL AND gone IS NULL",
          "CREATE UNIQUE INDEX gone_place ON t(place) WHERE gone = 1");

  @AutoClose private final TestDatabases databases = new TestDatabases();
  private final List<TestDatabase> replicas = List.of(open(1), open(2), open(3));

  private TestDatabase open(int number) {
    return databases
        .open(number, new HybridClock(() -> 1_000_000_000L * number))
        .create(SCHEMA.toArray(String[]::new));
  }

  private static String rows(TestDatabase replica) {
    return replica.rows("SELECT concat_ws(':', id, email, place, gone) FROM t ORDER BY id");
  }

  @Test
  void loserRegainsValueWhenOwnerLeavesIndex() {
    replicas.get(0).write("INSERT INTO t VALUES (1, 'a', 1, NULL)");
    replicas.get(1).write("INSERT INTO t VALUES (2, 'a', 1, NULL), (3, 'a', 1, 2)");
    databases.sync();
    assertThat(replicas).map(PartialUniqueTest::rows).containsOnly("1:a:1 2:1 3:a:1:2");
    replicas.get(2).write("UPDATE t SET gone = 2 WHERE id = 1");
    databases.sync();
    assertThat(replicas).map(PartialUniqueTest::rows).containsOnly("1:a:1:2 2:a:1 3:a:1:2");
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("verdigris.store.seeds", 15));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replicasConvergeAsRowsEnterAndLeaveIndex(long seed) {
    var random = new Random(seed);
    for (int step = 0; step < 80; step++) {
      TestDatabase replica = replicas.get(random.nextInt(replicas.size()));
      int id = 1 + random.nextInt(6);
      int value = random.nextInt(2);
      String gone = List.of("NULL", "1", "2").get(random.nextInt(3));
      String sql =
          switch (random.nextInt(6)) {
            case 0, 1 ->
                "INSERT OR IGNORE INTO t VALUES (%d, 'e%d', %d, %s)"
                    .formatted(id, value, value, gone);
            case 2, 3 -> "UPDATE OR IGNORE t SET gone = %s WHERE id = %d".formatted(gone, id);
            case 4 ->
                "UPDATE OR IGNORE t SET email = 'e%d', place = %d WHERE id = %d"
                    .formatted(value, value, id);
            default -> "DELETE FROM t WHERE id = " + id;
          };
      replica.write(sql);
      if (random.nextInt(5) == 0) {
        sendMissing(replicas.get(random.nextInt(replicas.size())), replica);
      }
    }
    databases.sync();
    assertThat(replicas)
        .as("seed %d", seed)
        .map(PartialUniqueTest::rows)
        .containsOnly(rows(replicas.getFirst()));
    assertThat(rows(replicas.getFirst()))
        .as("seed %d: placeholders fit int4", seed)
        .doesNotContainPattern("\\d{11}");
  }
}
