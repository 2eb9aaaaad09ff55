package dev.verdigris.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionTest {
  private static final String ENDLESS =
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n";

  private final Connection connection = Connection.openMemory();

  @TempDir Path directory;

  @AfterEach
  void close() {
    connection.close();
  }

  // Restoring from another database.

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreReplacesContentsUnlessAborted(boolean isStopped) {
    try (var target = Connection.open(directory.resolve("a"), OpenMode.READ_WRITE_CREATE);
        var source = Connection.openMemory()) {
      target.exec("PRAGMA journal_mode = WAL; CREATE TABLE t(a); INSERT INTO t VALUES ('old')");
      source.exec(
          "CREATE TABLE t(a); INSERT INTO t VALUES ('new'); "
              + "CREATE TABLE large(a); INSERT INTO large VALUES (zeroblob(9000000))");
      var stop = new IllegalStateException("stop");
      IntConsumer pagesLeft =
          left -> {
            if (isStopped) {
              throw stop;
            }
          };
      if (isStopped) {
        assertThatThrownBy(() -> target.restoreFrom(source, pagesLeft)).isSameAs(stop);
      } else {
        target.restoreFrom(source, pagesLeft);
      }
      try (Statement row = target.prepare("SELECT a FROM t")) {
        row.step();
        assertThat(row.columnText(0)).isEqualTo(isStopped ? "old" : "new");
      }
    }
  }

  // Zero, one or several statements.

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 1",
        " SELECT 1 ; ",
        "SELECT 1; -- done",
        "SELECT 1;\n/* done */ ;;\t--",
        "SELECT 1 /* unfinished",
        "-- first\n;; SELECT 1",
        "SELECT ';' || '--' || \"'\" FROM (SELECT 1 AS \"'\")",
      })
  void acceptsWhitespaceAndCommentsAroundStatement(String sql) {
    try (var statement = connection.prepare(sql)) {
      assertThat(statement.step()).isTrue();
      assertThat(statement.tail()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT 1; SELECT 2 | SELECT 2",
        "SELECT 1;/* x */ SELECT 2 -- y | SELECT 2 -- y",
        "SELECT 1; nonsense | nonsense",
        "SELECT 1; - | -",
      })
  void secondStatementIsRejectedOrReturnedAsTail(String sql, String tail) {
    var failure = catchThrowableOfType(SqliteException.class, () -> connection.prepare(sql));
    assertThat(failure).hasMessage("Multiple statements provided");
    assertThat(failure.code()).isEqualTo(ResultCode.MISUSE);
    try (var first = Objects.requireNonNull(connection.prepareFirst(sql))) {
      assertThat(first.tail()).isEqualTo(tail);
      assertThat(first.sql()).isEqualTo("SELECT 1;");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "  \n", ";", "-- only a comment", "/* and */ ; /* another"})
  void rejectsSqlWithoutStatement(String sql) {
    assertThatThrownBy(() -> connection.prepare(sql)).hasMessage("No statement provided");
    assertThatThrownBy(() -> connection.cached(sql)).hasMessage("No statement provided");
    assertThat(connection.prepareFirst(sql)).isNull();
  }

  @Test
  void rejectsSqlContainingNul() {
    assertThatThrownBy(() -> connection.prepare("SELECT 1\0; DROP TABLE t"))
        .isInstanceOf(SqliteException.class);
    assertThatThrownBy(() -> connection.exec("SELECT 1;\0")).isInstanceOf(SqliteException.class);
  }

  @Test
  void errorIdentifiesUnicodeSpace() {
    assertThatThrownBy(() -> connection.prepare("SELECT\u00a01"))
        .hasMessageStartingWith("near \"SELECT\u00a01\": syntax error")
        .hasMessageContaining("U+00A0");
    assertThatThrownBy(() -> connection.prepare("SELECT a\u2009, 1 FROM (SELECT 1 AS a)"))
        .hasMessageContaining("U+2009");
  }

  @Test
  void errorOffsetIsInBytes() {
    var failure =
        catchThrowableOfType(
            SqliteException.class,
            () -> connection.prepare("SELECT '\u00e4', nope FROM (SELECT 1)"));
    assertThat(failure).hasMessage("no such column: nope");
    assertThat(failure.code()).isEqualTo(ResultCode.ERROR);
    assertThat(failure.offset()).isEqualTo(13); // one more than in characters
    var runtime =
        catchThrowableOfType(
            SqliteException.class,
            () -> connection.prepare("SELECT abs(-9223372036854775807 - 1)").step());
    assertThat(runtime).hasMessage("integer overflow");
    assertThat(runtime.offset()).isEqualTo(SqliteException.NO_OFFSET);
  }

  // Counters and transactions.

  @Test
  void changesAreCounted() {
    connection.exec("CREATE TABLE t (a); INSERT INTO t VALUES (1), (2); UPDATE t SET a = 0");
    assertThat(connection.changes()).isEqualTo(2);
    assertThat(connection.query("SELECT total_changes()").number()).isEqualTo(4);
    assertThat(connection.lastInsertRowid()).isEqualTo(2);
  }

  @Test
  void scriptStopsAtFirstError() {
    assertThatThrownBy(() -> connection.exec("CREATE TABLE t (a); CREATE TABLE t (a); BEGIN"))
        .hasMessage("table t already exists");
    assertThat(connection.inTransaction()).isFalse();
    connection.exec("BEGIN; INSERT INTO t VALUES (1)");
    assertThat(connection.inTransaction()).isTrue();
  }

  @Test
  void commitListenerReceivesWalFrameCount() {
    try (var writer = Connection.open(directory.resolve("wal.db"), OpenMode.READ_WRITE_CREATE)) {
      writer.exec("PRAGMA journal_mode = WAL; CREATE TABLE t (a)");
      var frameCounts = new ArrayList<Integer>();
      writer.afterCommit(frameCounts::add);
      writer.exec("INSERT INTO t VALUES (1); INSERT INTO t VALUES (2)");
      assertThat(frameCounts).hasSize(2).isSorted();
      assertThat(writer.checkpoint(Checkpoint.Mode.PASSIVE).walFrames())
          .isEqualTo(frameCounts.getLast());
      writer.exec("INSERT INTO t VALUES (3)");
      assertThat(frameCounts.getLast()).as("the WAL restarts after the checkpoint").isEqualTo(1);
    }
  }

  /// `xSync` is located by its offset in the method table. The neighboring methods truncate the
  /// file or write through their argument, so this test detects a wrong offset. Durability itself
  /// cannot be tested.
  @Test
  void syncDoesNotModifyFile() throws IOException {
    Path file = directory.resolve("wal.db");
    try (var writer = Connection.open(file, OpenMode.READ_WRITE_CREATE)) {
      writer.exec("PRAGMA journal_mode = WAL; CREATE TABLE t (a); INSERT INTO t VALUES (1)");
      assertThat(writer.checkpoint(Checkpoint.Mode.TRUNCATE).complete()).isTrue();
      byte[] before = Files.readAllBytes(file);

      writer.sync();

      assertThat(file).hasBinaryContent(before);
    }
  }

  @Test
  void syncSucceedsOnInMemoryDatabase() {
    try (var memory = Connection.openMemory()) {
      assertThatNoException().isThrownBy(memory::sync);
    }
  }

  @Test
  void readerKeepsSnapshotDuringWrites() {
    Path file = directory.resolve("wal.db");
    try (var writer = Connection.open(file, OpenMode.READ_WRITE_CREATE)) {
      writer.exec("PRAGMA journal_mode = WAL; CREATE TABLE t (a); INSERT INTO t VALUES (1)");
      try (var reader = Connection.open(file, OpenMode.READ_ONLY);
          var count = reader.prepare("SELECT count(*) FROM t")) {
        reader.exec("BEGIN");
        assertThat(single(count)).isEqualTo(1);
        writer.exec("INSERT INTO t VALUES (2)");
        assertThat(single(count)).isEqualTo(1);

        Checkpoint blocked = writer.checkpoint(Checkpoint.Mode.TRUNCATE);
        assertThat(blocked.complete()).isFalse();
        reader.exec("COMMIT");
        assertThat(single(count)).isEqualTo(2);
        Checkpoint done = writer.checkpoint(Checkpoint.Mode.TRUNCATE);
        assertThat(done).isEqualTo(new Checkpoint(true, 0, 0));

        var failure =
            catchThrowableOfType(
                SqliteException.class, () -> reader.exec("INSERT INTO t VALUES (3)"));
        assertThat(failure.isFatal()).isTrue();
        assertThat(failure.code()).isEqualTo(ResultCode.READONLY);
      }
    }
  }

  @Test
  void secondWriterFailsAsBusy() {
    Path file = directory.resolve("busy.db");
    try (var first = Connection.open(file, OpenMode.READ_WRITE_CREATE);
        var second = Connection.open(file, OpenMode.READ_WRITE)) {
      first.exec("BEGIN IMMEDIATE");
      second.busyTimeout(Duration.ofMillis(5));
      var failure =
          catchThrowableOfType(SqliteException.class, () -> second.exec("BEGIN IMMEDIATE"));
      assertThat(failure.isBusy()).isTrue();
      first.exec("COMMIT");
      second.exec("BEGIN IMMEDIATE");
    }
  }

  @Test
  void missingOrInvalidDatabaseFileIsFatal() throws Exception {
    Path absent = directory.resolve("absent.db");
    var failure =
        catchThrowableOfType(
            SqliteException.class, () -> Connection.open(absent, OpenMode.READ_WRITE));
    assertThat(failure.code()).isEqualTo(ResultCode.CANTOPEN);
    assertThat(failure).hasMessageContaining("absent.db");

    Path text = directory.resolve("text.db");
    Files.writeString(text, "not a database ".repeat(100));
    try (var opened = Connection.open(text, OpenMode.READ_WRITE)) {
      var notADatabase =
          catchThrowableOfType(
              SqliteException.class, () -> opened.exec("SELECT * FROM sqlite_schema"));
      assertThat(notADatabase.code()).isEqualTo(ResultCode.NOTADB);
      assertThat(notADatabase.isFatal()).isTrue();
    }
  }

  // Interruption.

  @Test
  @Timeout(120)
  void stopConditionInterruptsCurrentAndLaterQueries() {
    var polls = new AtomicInteger();
    connection.stopWhen(() -> polls.incrementAndGet() > 10);
    for (int i = 0; i < 2; i++) {
      var failure =
          catchThrowableOfType(SqliteException.class, () -> connection.prepare(ENDLESS).step());
      assertThat(failure.isInterrupted()).isTrue();
    }
    assertThat(polls).hasValue(12);
    connection.stopWhen(null);
    assertThat(single(connection.prepare("SELECT 5"))).isEqualTo(5);
  }

  @Test
  void stopConditionExceptionInterruptsQueryAndBecomesCause() {
    connection.stopWhen(() -> {
      throw new IllegalArgumentException("condition failed");
    });
    var failure =
        catchThrowableOfType(SqliteException.class, () -> connection.prepare(ENDLESS).step());
    assertThat(failure.isInterrupted()).isTrue();
    assertThat(failure).hasCauseInstanceOf(IllegalArgumentException.class);
  }

  @Test
  @Timeout(120)
  void denyLargeValuesIsSafeDuringClose() throws Exception {
    for (int round = 0; round < 50; round++) {
      var victim = Connection.openMemory();
      var running = new CountDownLatch(1);
      try (var executor = Executors.newSingleThreadExecutor()) {
        var denials =
            executor.submit(() -> {
              running.countDown();
              for (int i = 0; i < 1_000; i++) {
                victim.denyLargeValues();
              }
            });
        running.await();
        victim.close();
        denials.get();
      }
    }
  }

  @Test
  void rejectsVirtualThreads() throws Exception {
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      var rejected = executor.submit(() -> connection.prepare("SELECT 1"));
      assertThatThrownBy(rejected::get).hasRootCauseInstanceOf(IllegalStateException.class);
      assertThatThrownBy(executor.submit(Connection::openMemory)::get)
          .hasRootCauseInstanceOf(IllegalStateException.class);
    }
  }

  // Statement cache.

  @Test
  void cachedStatementIsResetBeforeReuse() {
    Statement first = connection.cached("SELECT ?");
    first.bindLong(1, 7).step();
    first.close();
    assertThatThrownBy(first::step).isInstanceOf(IllegalStateException.class);
    try (var again = connection.cached("SELECT ?")) {
      assertThat(again).isSameAs(first);
      again.step();
      assertThat(again.columnIsNull(0)).isTrue();
    }
  }

  @Test
  void sameCachedSqlCanBeInUseTwice() {
    try (var one = connection.cached("SELECT ?");
        var two = connection.cached("SELECT ?")) {
      assertThat(single(one.bindLong(1, 1))).isEqualTo(1);
      assertThat(single(two.bindLong(1, 2))).isEqualTo(2);
    }
  }

  @Test
  void evictsLeastRecentlyUsedStatement() {
    Statement oldest = connection.cached("SELECT 0");
    oldest.close();
    for (int i = 1; i < Connection.CACHED_STATEMENTS_MAX; i++) {
      connection.cached("SELECT " + i).close();
    }
    Statement reused = connection.cached("SELECT 0");
    assertThat(reused).isSameAs(oldest);
    reused.close(); // now the most recently used one
    Statement next = connection.cached("SELECT 1");
    next.close();
    connection.cached("SELECT 'new'").close(); // exceeds the limit and evicts "SELECT 2"
    assertThat(connection.cached("SELECT 0")).isSameAs(reused);
    assertThat(connection.cached("SELECT 1")).isSameAs(next);
  }

  // Authorizer, limits, settings.

  @Test
  void authorizerCanDenyAndIgnoreActions() {
    connection.exec("CREATE TABLE t (a, secret); INSERT INTO t VALUES (1, 2)");
    connection.authorizer((action, first, second, database, within) ->
        switch (action) {
          case DELETE -> Authorizer.Verdict.DENY;
          case READ ->
              "secret".equals(second) && "main".equals(database)
                  ? Authorizer.Verdict.IGNORE
                  : Authorizer.Verdict.ALLOW;
          default -> Authorizer.Verdict.ALLOW;
        });
    var failure =
        catchThrowableOfType(SqliteException.class, () -> connection.prepare("DELETE FROM t"));
    assertThat(failure.isDenied()).isTrue();
    try (var select = connection.prepare("SELECT a, secret FROM t")) {
      select.step();
      assertThat(select.columnLong(0)).isEqualTo(1);
      assertThat(select.columnIsNull(1)).isTrue();
    }
    connection.authorizer(null);
    connection.exec("DELETE FROM t");
  }

  @Test
  void authorizerExceptionDeniesStatementAndBecomesCause() {
    connection.authorizer((_, _, _, _, _) -> {
      throw new IllegalArgumentException("authorizer failed");
    });
    assertThatThrownBy(() -> connection.prepare("SELECT 1"))
        .isInstanceOf(SqliteException.class)
        .hasCauseInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void appliesLimitsAndSettings() {
    assertThat(connection.limit(Limit.PARAMETERS, 2)).isGreaterThan(1_000);
    assertThatThrownBy(() -> connection.prepare("SELECT ?, ?, ?")).hasMessageContaining("too many");
    connection.exec(
        "CREATE TABLE t (a); CREATE TRIGGER r BEFORE DELETE ON t BEGIN"
            + " SELECT RAISE(ABORT, 'kept'); END; INSERT INTO t VALUES (1)");
    assertThatThrownBy(() -> connection.exec("DELETE FROM t"))
        .matches(e -> ((SqliteException) e).isConstraint())
        .hasMessage("kept");
    connection.set(Setting.TRIGGERS, false);
    connection.exec("DELETE FROM t");
    assertThat(connection.changes()).isEqualTo(1);
  }

  // Images.

  @Test
  void deserializeRestoresSerializedDatabase() {
    connection.exec("CREATE TABLE t (a); INSERT INTO t VALUES (1), (x'00ff'), ('\u00e4')");
    byte[] image = connection.serialize();
    assertThat(new String(image, 0, 15, StandardCharsets.US_ASCII)).isEqualTo("SQLite format 3");
    try (var copy = Connection.openMemory()) {
      copy.deserialize(image);
      copy.exec("INSERT INTO t SELECT randomblob(1000) FROM t, t, t"); // the database can grow
      assertThat(single(copy.prepare("SELECT count(*) FROM t"))).isEqualTo(30);
      copy.deserialize(image);
      assertThat(single(copy.prepare("SELECT count(*) FROM t"))).isEqualTo(3);
      assertThat(copy.serialize()).isEqualTo(image);
    }
  }

  @Test
  void deserializesEmptyDatabase() {
    byte[] image = connection.serialize();
    try (var copy = Connection.openMemory()) {
      copy.exec("CREATE TABLE gone (a)");
      copy.deserialize(image);
      copy.exec("CREATE TABLE t (a)");
      assertThat(single(copy.prepare("SELECT count(*) FROM sqlite_schema"))).isEqualTo(1);
    }
  }

  @Test
  void invalidImageFailsOnFirstUse() {
    byte[] noise = new byte[4096];
    Arrays.fill(noise, (byte) 7);
    connection.deserialize(noise);
    assertThatThrownBy(() -> connection.exec("SELECT * FROM sqlite_schema"))
        .matches(e -> ((SqliteException) e).code() == ResultCode.NOTADB);
  }

  @Test
  void reportsColumnCollation() {
    connection.exec("CREATE TABLE t (a, b TEXT COLLATE nocase)");
    assertThat(connection.collation("t", "a")).isEqualTo("BINARY");
    assertThat(connection.collation("t", "b")).isEqualToIgnoringCase("NOCASE");
    assertThatThrownBy(() -> connection.collation("t", "c")).isInstanceOf(SqliteException.class);
  }

  @Test
  void closedConnectionRejectsUse() {
    connection.close();
    connection.close();
    assertThatThrownBy(() -> connection.prepare("SELECT 1"))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(connection::changes).isInstanceOf(IllegalStateException.class);
  }

  private static long single(Statement statement) {
    statement.step();
    long value = statement.columnLong(0);
    statement.reset();
    return value;
  }
}
