package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.maintenance.WalPolicy;
import dev.verdigris.time.HybridClock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that live queries, like other readers, cannot pin the write-ahead log indefinitely. The
/// test is in the store's package because the WAL limits can only be lowered from there.
class LiveReadersTest {
  private static final long RESTART_BYTES = 2L << 20;
  private static final long THRESHOLD_BYTES = 3L << 20;
  private static final String ENDLESS =
      "SELECT count(*) FROM ("
          + "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n, t)";

  @Test
  void liveQueryThatPinsWalIsReportedAndThenInterrupted(@TempDir Path directory) {
    var config =
        StoreConfig.of(ReplicaConfig.file(directory.resolve("state.db"), new ActorId(0, 1)));
    var policy = new WalPolicy(THRESHOLD_BYTES, RESTART_BYTES, Duration.ofMillis(50));
    try (Store store = Store.open(config, policy, new HybridClock(() -> 1_000_000_000L), _ -> {});
        var live = LiveQueries.open(store, LiveConfig.of(directory.resolve("live")))) {
      store.applySchema(
          Deadline.NONE, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a)"));
      write(store, "INSERT INTO t VALUES (1, '')");
      EventStream events =
          live.subscribe(ENDLESS, Statement::expandedSql, new Start.Rows()).events();
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> store.stats().wal().longReaders() == 1);
      byte[] line = events.next(() -> {});
      while (line == null) {
        write(store, "UPDATE t SET a = randomblob(100000)");
        line = events.next(() -> {});
      }
      assertThat(new String(line, StandardCharsets.UTF_8))
          .isEqualTo(
              "{\"error\":\"the query "
                  + "took so long that the write-ahead log grew too large\"}\n");
      assertThat(store.stats().wal().readersInterrupted()).isOne();
    }
  }

  private static void write(Store store, String sql) {
    store.transact(Deadline.NONE, session -> session.execute(sql));
  }
}
