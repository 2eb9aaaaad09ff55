package dev.verdigris.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests the batched commits of results, their journal, and the size limit of the history.
class ResultStorageTest {
  private static final String ALL = "SELECT * FROM tests";
  private static final long HISTORY_BYTES = 1 << 20;

  @TempDir private Path directory = Path.of("");

  /// Writes and waits for the event. Unlike [LiveNode.Subscriber#lines], this causes no commit.
  private static String writeAndReceive(LiveNode node, LiveNode.Subscriber subscriber, String sql)
      throws InterruptedException {
    var woken = new Semaphore(0);
    assertThat(subscriber.events().next(woken::release)).isNull();
    node.write(sql);
    assertThat(woken.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
    return new String(requireNonNull(subscriber.next()), UTF_8).strip();
  }

  private static long queryLong(Path results, String sql) {
    try (Connection connection = ResultTables.reader(results);
        Statement row = connection.prepare(sql)) {
      row.step();
      return row.columnLong(0);
    }
  }

  private static long committedChanges(LiveNode node) {
    return queryLong(node.results(), "SELECT count(*) FROM change");
  }

  @Test
  void publishesBeforeCommittingAndCommitsAtMaintenance() throws InterruptedException {
    try (var node = new LiveNode(directory, 1)) {
      var subscriber = node.subscribe(ALL);
      subscriber.lines();
      assertThat(
              List.of(
                  writeAndReceive(node, subscriber, "INSERT INTO tests VALUES (7, 'a')"),
                  writeAndReceive(node, subscriber, "UPDATE tests SET text = 'b'"),
                  writeAndReceive(node, subscriber, "DELETE FROM tests")))
          .containsExactly(
              "{\"change\":[\"insert\",1,[7,\"a\"],1]}",
              "{\"change\":[\"update\",1,[7,\"b\"],2]}",
              "{\"change\":[\"delete\",1,[7,\"b\"],3]}");
      assertThat(committedChanges(node)).as("while the clock stands still").isZero();
      node.advanceClock(Duration.ofNanos(LiveEngine.MAINTENANCE_INTERVAL_NANOS));
      LiveNode.await().until(() -> committedChanges(node) == 3);
    }
  }

  @Test
  void commitsFullBatch() throws InterruptedException {
    try (var node = new LiveNode(directory, 1)) {
      var subscriber = node.subscribe(ALL);
      subscriber.lines();
      writeAndReceive(
          node,
          subscriber,
          "INSERT INTO tests SELECT value, 'a' FROM generate_series(1, "
              + ResultWriter.BATCH_CHANGES
              + ")");
      LiveNode.await().until(() -> committedChanges(node) == ResultWriter.BATCH_CHANGES);
    }
  }

  @Test
  void commitsChangeThatExceedsJournalBeforePublishing() throws Exception {
    try (var node = new LiveNode(directory, 1)) {
      var subscriber = node.subscribe(ALL);
      subscriber.lines();
      var committed = new CompletableFuture<Long>();
      subscriber.events().next(() -> committed.complete(committedChanges(node)));
      node.write("INSERT INTO tests VALUES (1, hex(zeroblob(" + ChangeJournal.FILE_BYTES + ")))");
      assertThat(committed.get(60, TimeUnit.SECONDS)).isEqualTo(1);
    }
  }

  @Test
  void newAndResumingSubscribersReceiveUncommittedChanges() throws InterruptedException {
    try (var node = new LiveNode(directory, 1)) {
      var subscriber = node.subscribe(ALL);
      subscriber.lines();
      writeAndReceive(node, subscriber, "INSERT INTO tests VALUES (1, 'a')");
      assertThat(node.subscribe(ALL).next()).asString(UTF_8).contains("{\"row\":[1,[1,\"a\"]]}");
      String second = writeAndReceive(node, subscriber, "INSERT INTO tests VALUES (2, 'b')");
      assertThat(node.subscribeExisting(subscriber.subscription().id(), new Start.After(1)).next())
          .asString(UTF_8)
          .isEqualTo(second + "\n");
    }
  }

  @Test
  void findsBufferedRowsWithEqualKeys() {
    ResultTables.prepare(directory);
    try (var results = new ResultWriter(directory)) {
      byte[] a = {'1'};
      byte[] b = {'2'};
      results.changeRow(1, new RowChange(EventJson.ChangeType.INSERT, 1, 99, a));
      results.changeRow(1, new RowChange(EventJson.ChangeType.INSERT, 2, 99, b));
      assertThat(results.find(1, 99, b)).isEqualTo(2);
      assertThat(results.find(1, 99, a)).isEqualTo(1);
      results.changeRow(1, new RowChange(EventJson.ChangeType.DELETE, 1, 99, a));
      assertThat(results.find(1, 99, a)).isZero();
    }
  }

  private static List<RowChange> changes(EventJson.ChangeType type, int count) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(row -> new RowChange(type, row, row, new byte[] {'1'}))
        .toList();
  }

  @Test
  void bulkLookupLeavesSharedKeysToTheComparisonOfCells() {
    ResultTables.prepare(directory);
    try (var results = new ResultWriter(directory)) {
      results.changeRows(1, changes(EventJson.ChangeType.INSERT, 2), false);
      results.changeRow(1, new RowChange(EventJson.ChangeType.INSERT, 3, 2, new byte[] {'2'}));
      results.beginBulk(1);
      assertThat(results.findUnique(1, 1)).isEqualTo(1);
      assertThat(results.findUnique(1, 2)).isZero();
    }
  }

  @Test
  void newQueryAndItsRowsNeedNoCommitUntilItIsComplete() {
    ResultTables.prepare(directory);
    try (var results = new ResultWriter(directory)) {
      long query = results.create(UUID.randomUUID(), ALL, new byte[] {'\n'});
      results.changeRows(query, changes(EventJson.ChangeType.INSERT, 1_000), false);
      assertThat(results.isCommitDue()).isFalse();
      results.complete(query);
      assertThat(results.isCommitDue()).isTrue();
    }
  }

  @Test
  void postponedDeletesHideTheResultFromReadersAndFromEarlierReleases() throws Exception {
    int rows = ResultWriter.POSTPONED_DELETES_MIN;
    try (var node = new LiveNode(directory, 1)) {
      node.write("INSERT INTO tests SELECT value, 'a' FROM generate_series(0, " + rows + ")");
      var subscriber = node.subscribe(ALL);
      subscriber.lines();
      var late = node.subscribe(ALL);
      var lateRows = new FutureTask<>(late::next);
      var completeWhilePublishing = new CompletableFuture<Long>();
      subscriber
          .events()
          .next(() -> {
            Thread reader = Thread.ofPlatform().start(lateRows);
            LiveNode.await().until(() -> !reader.isAlive() || isCallingEngine(reader));
            completeWhilePublishing.complete(
                queryLong(node.results(), "SELECT complete FROM query"));
          });
      node.write("DELETE FROM tests WHERE id > 0");
      assertThat(completeWhilePublishing.get(60, TimeUnit.SECONDS)).isZero();
      assertThat(new String(lateRows.get(60, TimeUnit.SECONDS), UTF_8).lines())
          .as("columns, one row and the end")
          .hasSize(3);
    }
  }

  private static boolean isCallingEngine(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(LiveThread.class.getName()));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void oversizedWalDelaysWriterAndIsTruncated() throws IOException {
    ResultTables.prepare(directory);
    try (var results = new ResultWriter(directory)) {
      var cells = new byte[1 << 20];
      for (int row = 1; row <= 40; row++) {
        results.changeRow(1, new RowChange(EventJson.ChangeType.INSERT, row, row, cells));
      }
      results.commit();
      assertThat(results.beginCheckpoint()).isTrue();
      assertThat(results.isCheckpointBehind()).isTrue();
      results.restartWal();
      assertThat(results.isCheckpointBehind()).isFalse();
      results.complete(results.create(UUID.randomUUID(), ALL, new byte[] {'\n'}));
      results.commit();
      assertThat(Files.size(directory.resolve("live.db-wal"))).isLessThanOrEqualTo(8 << 20);
    }
  }

  /// Leaves the files of a crashed process: one query, whose journal has changes with these IDs.
  private void crashWithJournal(long committedChanges, long... journaledIds) {
    ResultTables.prepare(directory);
    UUID id = UUID.randomUUID();
    try (var results = new ResultWriter(directory)) {
      results.complete(results.create(id, ALL, new byte[] {'\n'}));
      results.commit();
    }
    try (Connection connection = ResultTables.writer(directory)) {
      connection.exec("UPDATE query SET last_change = " + committedChanges);
    }
    ChangeJournal journal = ChangeJournal.open(directory);
    for (long change : journaledIds) {
      var row = new RowChange(EventJson.ChangeType.INSERT, change, change, new byte[] {'1'});
      assertThat(journal.append(id, change, row)).isTrue();
    }
  }

  private List<ResultLoader.StoredQuery> recover() {
    ResultTables.prepare(directory);
    try (var results = new ResultWriter(directory)) {
      return new ResultLoader(results).load();
    }
  }

  @Test
  void recoverySkipsChangesThatWereCommitted() {
    crashWithJournal(2, 1, 2, 3);
    ResultLoader.StoredQuery query = recover().getFirst();
    assertThat(query.lastChange()).isEqualTo(3);
    assertThat(query.rows()).isEqualTo(1);
  }

  @Test
  void recoveryDropsQueryWithMissingChange() {
    crashWithJournal(1, 3);
    assertThat(recover()).isEmpty();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void recoveryDiscardsResultsWithoutJournal() throws IOException {
    crashWithJournal(0, 1);
    Files.delete(ChangeJournal.file(directory));
    assertThat(recover()).isEmpty();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void recoveryDiscardsResultsWithCorruptJournal() throws IOException {
    crashWithJournal(0, 1);
    byte[] bytes = Files.readAllBytes(ChangeJournal.file(directory));
    bytes[20] ^= 1;
    Files.write(ChangeJournal.file(directory), bytes);
    assertThat(recover()).isEmpty();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void recoveryKeepsResultsOfCrashedVersionWithoutJournal() throws IOException {
    crashWithJournal(5);
    assertThat(queryLong(directory, "PRAGMA application_id"))
        .as("the states that version 0.1.0 accepts")
        .isNotIn(0L, (long) ResultTables.BOOT);
    Files.delete(ChangeJournal.file(directory));
    try (Connection connection = ResultTables.writer(directory)) {
      connection.exec("PRAGMA application_id = " + ResultTables.BOOT);
    }
    assertThat(recover().getFirst().lastChange()).isEqualTo(5);
  }

  @Test
  void historyLimitBoundsFileAndEndsOnlyLaggingStreamsOfLargeHistories() {
    UUID quietId;
    try (var node = new LiveNode(directory, 1, LiveConfig.QUERIES_MAX_DEFAULT, HISTORY_BYTES)) {
      var quiet = node.subscribe("SELECT * FROM parent");
      quietId = quiet.subscription().id();
      var stalled = node.subscribe("SELECT text FROM tests");
      quiet.lines();
      stalled.lines();
      node.write("INSERT INTO parent VALUES (1, 'p')");
      writeTenTimesTheLimit(node);
      assertThat(stalled.lines())
          .singleElement()
          .asString()
          .startsWith("{\"error\":\"subscription already deleted older changes");
      assertThat(stalled.events().failure()).isEqualTo(EventStream.Failure.CHANGES_LOST);
    }
    try (var node = new LiveNode(directory, 1, LiveConfig.QUERIES_MAX_DEFAULT, HISTORY_BYTES)) {
      writeTenTimesTheLimit(node);
      assertThat(node.subscribeExisting(quietId, new Start.After(0)).lines()).hasSize(1);
    }
  }

  private static void writeTenTimesTheLimit(LiveNode node) {
    var reading = node.subscribe(ALL);
    reading.lines();
    for (int i = 0; i < 100; i++) {
      node.write("INSERT OR REPLACE INTO tests VALUES (1, hex(randomblob(25000)))");
      assertThat(reading.lines()).singleElement().asString().startsWith("{\"change\"");
    }
    assertThat(queryLong(node.results(), "SELECT * FROM pragma_page_count") * 4096)
        .isBetween(HISTORY_BYTES / 2, HISTORY_BYTES * 3 / 2);
  }
}
