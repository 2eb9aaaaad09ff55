package dev.verdigris.discovery.consulapi.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvStoreTest {
  private static final KeyRange KEY = KeyRange.of("k");
  private static final String SCHEMA =
      "CREATE TABLE discovery_kv (key TEXT PRIMARY KEY NOT NULL, value BLOB, flags INTEGER"
          + " NOT NULL DEFAULT 0)";

  private Store store;
  private LiveQueries live;
  private KvStore kv;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = TestStores.openWithOneReader(directory.resolve("db.sqlite"), List.of(SCHEMA));
    live = LiveQueries.open(store, LiveConfig.of(directory.resolve("live")));
    kv = new KvStore(store, live, new AtomicLong()::incrementAndGet);
    await().atMost(Duration.ofMinutes(1)).until(kv::isReady);
  }

  @AfterEach
  void close() {
    kv.close();
    live.close();
    store.close();
  }

  private void execute(String sql) {
    store.transact(
        Deadline.NONE,
        session -> {
          try (Statement statement = session.prepare(sql)) {
            statement.run();
          }
          return true;
        });
  }

  @Test
  void valueThatIsReadAndThenUndoneMovesTheIndex() {
    kv.close(); // No notification arrives between the two changes.
    kv.put("k", new byte[] {1}, 0);
    long before = kv.index(KEY);
    execute("UPDATE discovery_kv SET value = x'0202'");
    assertThat(kv.entries(KEY, _ -> true, 100))
        .singleElement()
        .matches(each -> each.value().length == 2);
    kv.put("k", new byte[] {1}, 0);
    assertThat(kv.index(KEY)).isGreaterThan(before);
  }

  /// Returns the causal length that decides a conflict over the only key.
  private long causalLength() {
    return store.query(
        Deadline.NONE,
        session -> {
          try (Statement row = session.prepare("SELECT max(cl) FROM crsql_changes")) {
            row.step();
            return row.columnLong(0);
          }
        });
  }

  @Test
  void putOfAnUnchangedValueIsALaterWriteButKeepsTheIndex() {
    kv.put("k", new byte[] {1}, 0);
    long length = causalLength();
    long index = kv.index(KEY);
    kv.put("k", new byte[] {1}, 0);
    assertThat(causalLength()).isGreaterThan(length);
    assertThat(kv.index(KEY)).isEqualTo(index);
  }

  @Test
  void deleteOfAnAbsentKeyLeavesATombstoneWithItsTime() {
    long seconds = System.currentTimeMillis() / 1_000;
    kv.delete(KEY, _ -> {});
    assertThat(causalLength()).isEven().isGreaterThanOrEqualTo(seconds << 21);
    assertThat(kv.size()).isZero();
  }

  @Test
  void followsRowsThatSqlWritesInAnyForm() {
    execute(
        "INSERT INTO discovery_kv VALUES ('a\"' || char(10, 8232), NULL, 'x'), (x'00', 1, 0), ('k',"
            + " 1.5, -1)");
    await().atMost(Duration.ofMinutes(1)).until(() -> kv.size() == 2);
    assertThat(kv.keys(KeyRange.ALL)).containsExactly("a\"\n\u2028", "k");
    execute("DELETE FROM discovery_kv");
    await().atMost(Duration.ofMinutes(1)).until(() -> kv.size() == 0);
  }
}
