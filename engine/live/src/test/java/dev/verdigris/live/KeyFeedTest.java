package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.store.Feed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFeedTest {
  @TempDir private Path directory = Path.of("");

  /// The thread of each wake-up.
  private final List<String> wakeUps = new CopyOnWriteArrayList<>();

  private LiveNode node;
  private KeyFeed feed;

  @BeforeEach
  void open() {
    node = new LiveNode(directory, 1);
    feed = follow("tests", "wide");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private KeyFeed follow(String... tables) {
    return node.live().follow(List.of(tables), () -> wakeUps.add(Thread.currentThread().getName()));
  }

  private void write(String... statements) {
    node.write(statements);
    node.live().awaitPublished();
  }

  private static List<String> take(KeyFeed feed, int countMax) {
    return Objects.requireNonNull(feed.take(countMax)).stream()
        .map(key -> key.table() + key.columns())
        .toList();
  }

  @Test
  void reportsEachWrittenKeyOfItsTablesOnceAndWakesOnce() {
    write("INSERT INTO parent VALUES (1, 'a')");
    assertThat(wakeUps).isEmpty();
    write("INSERT INTO tests VALUES (1, 'a')");
    write("INSERT INTO wide VALUES (x'01', 'é\"''', 1)");
    write("UPDATE tests SET text = 'b'");
    assertThat(wakeUps).hasSize(1);
    assertThat(take(feed, 10)).containsExactly("tests[1]", "wide[x'01', é\"']");
    write("DELETE FROM tests");
    assertThat(wakeUps).hasSize(2);
    assertThat(take(feed, 10)).containsExactly("tests[1]");
  }

  @Test
  void reportsRemoteWrites() {
    try (var other = new LiveNode(directory, 2)) {
      other.write("INSERT INTO tests VALUES (7, 'a')");
      other.replicateTo(node);
    }
    assertThat(node.live().awaitUpdates(() -> false)).isTrue();
    assertThat(take(feed, 10)).containsExactly("tests[7]");
  }

  @Test
  void wakesAgainIfKeysRemain() {
    write("INSERT INTO tests VALUES (1, 'a'), (2, 'b'), (3, 'c')");
    assertThat(take(feed, 2)).containsExactly("tests[1]", "tests[2]");
    assertThat(wakeUps).hasSize(2);
    assertThat(take(feed, 2)).containsExactly("tests[3]");
    assertThat(wakeUps).hasSize(2);
  }

  @Test
  void committingThreadWakesTheConsumer() {
    var id = new AtomicInteger();
    LiveNode.await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          node.advanceClock(Duration.ofMillis(1));
          write("INSERT INTO tests VALUES (" + id.incrementAndGet() + ", 'a')");
          assertThat(take(feed, 10)).containsExactly("tests[" + id + "]");
          return !wakeUps.getLast().equals("live");
        });
  }

  @Test
  void liveThreadSleepsWhileOnlyFeedsAreOpen() {
    write("INSERT INTO tests VALUES (1, 'a')");
    var reads = new AtomicLong();
    LiveNode.await()
        .atMost(Duration.ofSeconds(60))
        .during(Duration.ofNanos(LiveEngine.MAINTENANCE_INTERVAL_NANOS).plusMillis(300))
        .until(() -> reads.getAndSet(node.clockReads()) == node.clockReads());
  }

  @Test
  void endsWhenWaitingKeysExceedTheLimit() {
    KeyFeed prompt = follow("wide");
    for (int i = 0; i <= KeyFeed.BYTES_MAX / 200_000; i++) {
      write("INSERT INTO wide VALUES (x'', '" + i + "x".repeat(200_000) + "', 1)");
      assertThat(prompt.take(10)).hasSize(1);
    }
    assertThat(feed.take(10)).isNull();
  }

  @Test
  void endsWhenTransactionHasTooManyKeysToList() {
    KeyFeed other = follow("wide");
    write(
        "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < "
            + Feed.KEYS_MAX
            + ") INSERT INTO tests SELECT i, '' FROM n");
    assertThat(wakeUps).hasSize(1);
    assertThat(feed.take(10)).isNull();
    assertThat(other.take(10)).isEmpty();
  }

  @Test
  void endsWhenItsTableIsDropped() {
    KeyFeed other = follow("tests");
    node.replaceSchema("CREATE TABLE tests(id INTEGER PRIMARY KEY NOT NULL, text TEXT)");
    node.live().awaitPublished();
    assertThat(wakeUps).hasSize(1);
    assertThat(feed.take(10)).isNull();
    assertThat(other.take(10)).isEmpty();
  }

  @Test
  void endsWhenLiveQueriesStop() {
    node.live().close();
    assertThat(wakeUps).hasSize(1);
    assertThat(feed.take(10)).isNull();
  }

  @Test
  void closedFeedDoesNotWake() {
    feed.close();
    write("INSERT INTO tests VALUES (1, 'a')");
    assertThat(wakeUps).isEmpty();
  }

  @Test
  void rejectsTableThatIsNotReplicated() {
    assertThatThrownBy(() -> follow("tests", "nope"))
        .isInstanceOfSatisfying(
            SubscriptionRejectedException.class,
            rejected ->
                assertThat(rejected.message()).isEqualTo("table not found in schema: nope"));
  }
}
