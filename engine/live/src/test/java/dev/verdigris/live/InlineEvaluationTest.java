package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which thread publishes a transaction: the committing thread, or the live thread.
class InlineEvaluationTest {
  private static final String ALL = "SELECT * FROM tests";
  private static final String INSERT = "INSERT INTO tests VALUES (%d, 'a')";

  /// How often a test writes to show that the committing thread never publishes. One attempt could
  /// find the live thread awake.
  private static final int ATTEMPTS = 10;

  @TempDir private Path directory = Path.of("");

  private final AtomicInteger lastId = new AtomicInteger();
  private LiveNode node;

  @BeforeEach
  void open() {
    node = new LiveNode(directory, 1);
  }

  @AfterEach
  void close() {
    node.close();
  }

  /// Writes with a new ID after a pause, and returns whether the committing thread published it.
  private boolean publishesInline(LiveNode.Subscriber subscriber, String sql) throws Exception {
    return publishesInline(subscriber, sql, Duration.ofMillis(1));
  }

  private boolean publishesInline(LiveNode.Subscriber subscriber, String sql, Duration pause)
      throws Exception {
    subscriber.lines();
    var publisher = new CompletableFuture<String>();
    assertThat(subscriber.events().next(() -> publisher.complete(Thread.currentThread().getName())))
        .isNull();
    node.advanceClock(pause);
    node.write(sql.formatted(lastId.incrementAndGet()));
    node.live().awaitPublished();
    return !publisher.get(60, TimeUnit.SECONDS).equals("live");
  }

  private void awaitInline(LiveNode.Subscriber subscriber, String sql) {
    LiveNode.await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> publishesInline(subscriber, sql));
  }

  private void assertNeverInline(LiveNode.Subscriber subscriber, String sql) throws Exception {
    for (int i = 0; i < ATTEMPTS; i++) {
      assertThat(publishesInline(subscriber, sql)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ALL,
        "SELECT id, text FROM tests WHERE id BETWEEN 1 AND 1000000000",
        "SELECT id + 1 FROM tests WHERE text = 'a' AND id > 0",
      })
  void committingThreadPublishesPointLookups(String sql) {
    var subscriber = node.subscribe(sql);
    awaitInline(subscriber, INSERT);
    assertThat(subscriber.lines()).singleElement().asString().startsWith("{\"change\":[\"insert\"");
  }

  @Test
  void committingThreadPublishesTableWithCompositeKey() {
    awaitInline(node.subscribe("SELECT * FROM wide"), "INSERT INTO wide VALUES (x'01', 'k%d', 1)");
  }

  @Test
  void committingThreadPublishesTableUpdates() {
    var subscriber = node.updates("tests");
    awaitInline(subscriber, INSERT);
    assertThat(subscriber.lines()).containsExactly("{\"notify\":[\"update\",[" + lastId + "]]}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, upper(text) FROM tests",
        "SELECT id, text || text FROM tests",
        "SELECT count(*) FROM tests",
        "SELECT a.id, b.id FROM tests a JOIN tests b ON b.id <= a.id",
      })
  void liveThreadPublishesQueriesWithFunctionsOrLoops(String sql) throws Exception {
    assertNeverInline(node.subscribe(sql), INSERT);
  }

  @Test
  void liveThreadPublishesGeneratedColumnWithFunction() throws Exception {
    node.applySchema(
        "CREATE TABLE computed(id INTEGER PRIMARY KEY NOT NULL, n, wide AS (hex(zeroblob(n))))");
    assertNeverInline(
        node.subscribe("SELECT id, wide FROM computed"),
        "INSERT INTO computed(id, n) VALUES (%d, 1)");
  }

  @Test
  void liveThreadPublishesLargeValueInFull() throws Exception {
    var subscriber = node.subscribe(ALL);
    assertNeverInline(
        subscriber,
        "INSERT INTO tests VALUES (%d, hex(zeroblob(" + InlineEvaluation.BYTES_MAX + ")))");
    assertThat(subscriber.lines())
        .singleElement()
        .asString()
        .contains("00".repeat(InlineEvaluation.BYTES_MAX));
  }

  @Test
  void liveThreadPublishesLargeTransaction() throws Exception {
    var subscriber = node.subscribe(ALL);
    assertNeverInline(
        subscriber,
        "INSERT INTO tests SELECT %d * 100 + value, 'a' FROM generate_series(0, "
            + InlineEvaluation.ROWS_MAX
            + ")");
    assertThat(subscriber.lines()).hasSize(InlineEvaluation.ROWS_MAX + 1);
  }

  @Test
  void liveThreadWakesManySubscribers() throws Exception {
    for (int i = 0; i < InlineEvaluation.FAN_OUT_MAX; i++) {
      node.subscribe(ALL);
    }
    assertNeverInline(node.subscribe(ALL), INSERT);
  }

  @Test
  void liveThreadPublishesCommitsThatFollowClosely() throws Exception {
    var subscriber = node.subscribe(ALL);
    awaitInline(subscriber, INSERT);
    for (int i = 0; i < ATTEMPTS; i++) {
      assertThat(
              publishesInline(
                  subscriber, INSERT, Duration.ofNanos(LiveThread.INLINE_GAP_NANOS / 2)))
          .isFalse();
    }
  }
}
