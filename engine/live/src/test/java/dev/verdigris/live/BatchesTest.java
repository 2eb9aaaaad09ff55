package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the marker for the end of a batch.
class BatchesTest {
  private static final String ALL = "SELECT * FROM tests";

  @TempDir private Path directory = Path.of("");

  private LiveNode node;

  @BeforeEach
  void begin() {
    node = new LiveNode(directory, 1);
    node.write("INSERT INTO tests VALUES (1, 'a'), (2, 'b')");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private LiveNode.Subscriber subscribe(String sql, Start start) {
    return node.subscribe(sql, Statement::expandedSql, new Start.InBatches(start));
  }

  private static String marker(long change) {
    return "{\"eob\":{\"change_id\":" + change + "}}";
  }

  @Test
  void markerFollowsFirstRowsAndEachTransactionOnlyOnRequest() {
    var marked = subscribe(ALL, new Start.Rows());
    var plain = node.subscribe(ALL);
    assertThat(marked.subscription().id()).isEqualTo(plain.subscription().id());
    assertThat(marked.lines()).hasSize(5).endsWith(marker(0));
    node.write("UPDATE tests SET text = 'c' WHERE id = 1", "DELETE FROM tests WHERE id = 2");
    assertThat(marked.lines())
        .containsExactly(
            "{\"change\":[\"update\",1,[1,\"c\"],1]}",
            "{\"change\":[\"delete\",2,[2,\"b\"],2]}",
            marker(2));
    assertThat(marked.lines()).isEmpty();
    assertThat(plain.lines()).noneMatch(line -> line.contains("eob"));
  }

  @Test
  void resumedStreamEndsTheInterruptedBatchAlsoAfterRestart() {
    subscribe(ALL, new Start.Rows()).lines();
    node.write("UPDATE tests SET text = 'c'");
    node.live().awaitPublished();
    for (int run = 0; run < 2; run++) {
      assertThat(subscribe(ALL, new Start.After(1)).lines())
          .containsExactly("{\"change\":[\"update\",2,[2,\"c\"],2]}", marker(2));
      assertThat(subscribe(ALL, new Start.After(2)).lines()).containsExactly(marker(2));
      node.close();
      node = new LiveNode(directory, 1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {ALL, ALL + " LIMIT 5000"})
  void transactionThatIsPublishedInStepsHasOneMarker(String sql) {
    var subscriber = subscribe(sql, new Start.Rows());
    subscriber.lines();
    node.advanceClock(Duration.ofMinutes(1));
    node.write("INSERT INTO tests SELECT value, hex(zeroblob(500)) FROM generate_series(3, 2002)");
    var lines = new ArrayList<String>();
    LiveNode.await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          byte[] next = subscriber.next();
          if (next != null) {
            new String(next, StandardCharsets.UTF_8).lines().forEach(lines::add);
          }
          return !lines.isEmpty() && lines.getLast().contains("eob");
        });
    assertThat(lines).hasSize(2001).endsWith(marker(2000));
  }

  @Test
  void subscriberThatNeverCatchesUpStillGetsMarkers() {
    var subscriber = subscribe(ALL, new Start.Rows());
    subscriber.lines();
    String large =
        "REPLACE INTO tests SELECT value, hex(randomblob(500)) FROM generate_series(1, 300)";
    var markers = new ArrayList<String>();
    for (int i = 0; i < 8; i++) {
      node.write(large);
      node.live().awaitPublished();
      new String(Objects.requireNonNull(subscriber.next()), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.contains("eob"))
          .forEach(markers::add);
    }
    assertThat(markers).containsExactly(marker(300));
  }

  @Test
  void resultsStoredWithoutSortKeysKeepTheirIdsAndGetSorted() {
    String sql = ALL + " ORDER BY text DESC";
    var first = node.subscribe(sql);
    UUID id = first.subscription().id();
    first.lines();
    node.write("INSERT INTO tests VALUES (3, 'c')");
    first.lines();
    node.close();
    try (var old = Connection.open(ResultTables.file(node.results()), OpenMode.READ_WRITE_CREATE)) {
      for (String table : List.of("row", "change")) {
        old.exec("UPDATE " + table + " SET cells = substr(cells, 1, instr(cells, x'00') - 1)");
      }
      old.exec("PRAGMA user_version = 1");
    }
    node = new LiveNode(directory, 1);
    assertThat(node.subscribeExisting(id, new Start.Rows()).linesWithoutTimes())
        .endsWith(
            "{\"row\":[3,[3,\"c\"]]}",
            "{\"row\":[1,[2,\"b\"]]}",
            "{\"row\":[2,[1,\"a\"]]}",
            "{\"eoq\":{\"time\":0,\"change_id\":1}}");
  }
}
