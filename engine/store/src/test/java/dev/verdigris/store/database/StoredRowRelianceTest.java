package dev.verdigris.store.database;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which transactions have [Commit#reliesOnStoredRows].
class StoredRowRelianceTest {
  private static final String SCHEMA =
      """
      CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT UNIQUE);
      CREATE TABLE quiet (id INTEGER PRIMARY KEY ON CONFLICT IGNORE);
      """;
  private static final String NEW_ROW = "INSERT INTO quiet VALUES (9)";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t VALUES (2, 'b'), (3, 'c')",
        "INSERT INTO t VALUES (2, 'b'), (3, 'c') ON CONFLICT DO NOTHING",
        "INSERT INTO t VALUES (1, 'b') ON CONFLICT DO UPDATE SET v = 'b'",
        "REPLACE INTO t VALUES (1, 'a')",
        "UPDATE t SET v = 'b' WHERE id = 1",
        "DELETE FROM t WHERE id = 1",
        "SELECT * FROM t"
      })
  void statementThatChangesAllItsRowsIsIndependent(String sql) {
    assertThat(relies(sql, NEW_ROW)).isFalse();
    assertThat(relies(NEW_ROW, sql)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t VALUES (1, 'a'), (2, 'b') ON CONFLICT DO NOTHING",
        "INSERT INTO t VALUES (1, 'a') ON CONFLICT DO UPDATE SET v = 'a'",
        "INSERT INTO t VALUES (1, 'a'), (2, 'b') ON CONFLICT DO UPDATE SET v = 'x' WHERE false",
        "insert or ignore into t values (1, 'a')",
        "INSERT INTO t SELECT 1, 'a' WHERE NOT EXISTS (SELECT 1 FROM t)",
        "INSERT INTO quiet VALUES (1)",
        "UPDATE t SET v = 'a' WHERE id = 1",
        "UPDATE t SET v = 'a' WHERE v <> 'a'",
        "DELETE FROM t WHERE id = 2",
        "CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY, v TEXT UNIQUE)"
      })
  void statementThatFindsItsWorkDoneReliesOnStoredRows(String sql) {
    assertThat(relies(sql, NEW_ROW)).isTrue();
    assertThat(relies(NEW_ROW, sql)).isTrue();
  }

  private static boolean relies(String first, String second) {
    try (var replica =
        Replica.open(ReplicaConfig.memory(new ActorId(0, 1)), new HybridClock(() -> 1))) {
      replica.applySchema(List.of(SCHEMA));
      replica.transact(session -> session.execute("INSERT INTO t VALUES (1, 'a')"));
      replica.transact(session -> session.execute("INSERT INTO quiet VALUES (1)"));
      var result =
          replica.transact(session -> {
            session.requireReplicatedTables(true);
            session.execute(first);
            return session.execute(second);
          });
      return requireNonNull(result.commit()).reliesOnStoredRows();
    }
  }
}
