package dev.verdigris.store.database;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which transactions have [Commit#reliesOnStoredRows].
class StoredRowRelianceTest {
  private static final String SCHEMA =
      """
      CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT UNIQUE);
      CREATE TABLE quiet (id INTEGER PRIMARY KEY ON CONFLICT IGNORE);
      """;

  @Test
  void onlyPlainInsertsAreIndependentOfStoredRows(@TempDir Path directory) {
    var config = ReplicaConfig.file(directory.resolve("db"), new ActorId(0, 1));
    try (var replica = Replica.open(config, new HybridClock(() -> 1))) {
      replica.applySchema(List.of(SCHEMA));
      for (String sql :
          List.of("INSERT INTO t VALUES (1, 'a'), (2, 'b')", "REPLACE INTO t VALUES (1, 'a')")) {
        assertThat(relies(replica, sql)).as(sql).isFalse();
      }
      for (String sql :
          List.of(
              "INSERT INTO t VALUES (1, 'a') ON CONFLICT DO NOTHING",
              "INSERT INTO t VALUES (1, 'a') ON CONFLICT DO UPDATE SET v = 'a'",
              "insert or ignore into t values (1, 'a')",
              "INSERT INTO t SELECT 1, 'a' WHERE NOT EXISTS (SELECT 1 FROM t)",
              "INSERT INTO quiet VALUES (1)",
              "UPDATE t SET v = 'a' WHERE id = 1",
              "DELETE FROM quiet",
              "CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY, v TEXT UNIQUE)")) {
        assertThat(relies(replica, sql)).as(sql).isTrue();
      }
    }
  }

  /// Runs `sql` in a transaction that also inserts a new row.
  private static boolean relies(Replica replica, String sql) {
    var result =
        replica.transact(
            session -> {
              session.requireReplicatedTables(true);
              session.execute(sql);
              return session.execute("INSERT INTO t (v) VALUES (NULL)");
            });
    return requireNonNull(result.commit()).reliesOnStoredRows();
  }
}
