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

/// Tests the resolution of conflicts in unique indexes on `lower` and `upper`.
class CaseInsensitiveUniqueTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE t(id INTEGER PRIMARY KEY, email TEXT, team INTEGER NOT NULL, login TEXT NOT"
              + " NULL)",
          "CREATE UNIQUE INDEX by_email ON t(lower(email))",
          "CREATE UNIQUE INDEX by_login ON t(team, upper(login))");

  @AutoClose private final TestDatabases databases = new TestDatabases();
  private final List<TestDatabase> replicas = List.of(open(1), open(2), open(3));

  private TestDatabase open(int number) {
    return databases
        .open(number, new HybridClock(() -> 1_000_000_000L * number))
        .create(SCHEMA.toArray(String[]::new));
  }

  private void run(int replica, String sql) {
    replicas.get(replica).write(sql);
  }

  private static String rows(TestDatabase replica) {
    return replica.rows("SELECT concat_ws(':', id, email, team, login) FROM t ORDER BY id");
  }

  @Test
  void firstWriteKeepsValueThatDiffersOnlyInCase() {
    run(0, "INSERT INTO t VALUES (1, 'Ida@x', 7, 'ida')");
    run(1, "INSERT INTO t VALUES (2, 'ida@X', 7, 'Ida')");
    databases.sync();
    assertThat(replicas)
        .map(CaseInsensitiveUniqueTest::rows)
        .containsOnly("1:Ida@x:7:ida 2:7:Ida (conflict 2)");
    run(2, "DELETE FROM t WHERE id = 1");
    databases.sync();
    assertThat(replicas).map(CaseInsensitiveUniqueTest::rows).containsOnly("2:ida@X:7:Ida");
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("verdigris.store.seeds", 10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replicasConverge(long seed) {
    var random = new Random(seed);
    for (int step = 0; step < 80; step++) {
      int replica = random.nextInt(replicas.size());
      int id = 1 + random.nextInt(6);
      char value = "aAbB".charAt(random.nextInt(4));
      run(
          replica,
          switch (random.nextInt(5)) {
            case 0, 1 ->
                "INSERT OR IGNORE INTO t VALUES (%d, '%s', 0, '%s')".formatted(id, value, value);
            case 2 -> "UPDATE OR IGNORE t SET email = '%s' WHERE id = %d".formatted(value, id);
            case 3 ->
                "UPDATE OR IGNORE t SET login = '%s', team = %d WHERE id = %d"
                    .formatted(value, step % 2, id);
            default -> "DELETE FROM t WHERE id = " + id;
          });
      if (random.nextInt(5) == 0) {
        sendMissing(replicas.get(random.nextInt(replicas.size())), replicas.get(replica));
      }
    }
    databases.sync();
    assertThat(replicas)
        .as("seed %d", seed)
        .map(CaseInsensitiveUniqueTest::rows)
        .containsOnly(rows(replicas.getFirst()));
  }
}
