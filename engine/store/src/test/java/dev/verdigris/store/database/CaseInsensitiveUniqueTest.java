package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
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

  private final List<Replica> replicas = List.of(open(1), open(2), open(3));

  private static Replica open(int number) {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(0, number)),
            new HybridClock(() -> 1_000_000_000L * number));
    replica.applySchema(SCHEMA);
    return replica;
  }

  @AfterEach
  void close() {
    replicas.forEach(Replica::close);
  }

  private void run(int replica, String sql) {
    replicas.get(replica).transact(session -> session.execute(sql));
  }

  private void sync() {
    replicas.forEach(to -> replicas.forEach(from -> Peers.sendMissing(from, to)));
  }

  private static String rows(Replica replica) {
    try (Statement row =
        replica
            .connection()
            .prepare(
                "SELECT group_concat(concat_ws(':', id, email, team, login), ' ' ORDER BY id) FROM"
                    + " t")) {
      row.step();
      return String.valueOf(row.columnText(0));
    }
  }

  @Test
  void firstWriteKeepsValueThatDiffersOnlyInCase() {
    run(0, "INSERT INTO t VALUES (1, 'Ida@x', 7, 'ida')");
    run(1, "INSERT INTO t VALUES (2, 'ida@X', 7, 'Ida')");
    sync();
    assertThat(replicas)
        .map(CaseInsensitiveUniqueTest::rows)
        .containsOnly("1:Ida@x:7:ida 2:7:Ida (conflict 2)");
    run(2, "DELETE FROM t WHERE id = 1");
    sync();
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
        Peers.sendMissing(replicas.get(random.nextInt(replicas.size())), replicas.get(replica));
      }
    }
    sync();
    assertThat(replicas)
        .as("seed %d", seed)
        .map(CaseInsensitiveUniqueTest::rows)
        .containsOnly(rows(replicas.getFirst()));
  }
}
