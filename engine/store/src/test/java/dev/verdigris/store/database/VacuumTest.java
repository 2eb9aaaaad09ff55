package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Vacuum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the space of deleted rows is returned to the file system while the store is in use.
class VacuumTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final int ROWS = 40;
  private static final long ROW_BYTES = 50_000;

  private final OneRowStore node;

  /// Deletes every other row of a replicated table, and the first row of a table without a primary
  /// key.
  VacuumTest(@TempDir Path directory) {
    node = new OneRowStore(directory);
    for (int id = 2; id <= ROWS; id++) {
      node.write(id, ROW_BYTES);
    }
    execute("CREATE TABLE plain(a)");
    execute("INSERT INTO plain VALUES (1), (2), (3)");
    execute("DELETE FROM plain WHERE a = 1");
    execute("DELETE FROM t WHERE id % 2 = 0");
    node.store.checkpoint(LONG);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void execute(String sql) {
    node.store.transact(Deadline.NONE, session -> session.execute(sql));
  }

  private long fileBytes() throws IOException {
    return Files.size(node.file);
  }

  private static long number(Connection connection, String sql) {
    try (Statement row = connection.prepare(sql)) {
      row.step();
      return row.columnLong(0);
    }
  }

  @Test
  void vacuumShrinksFileAndKeepsContents() throws IOException {
    ContentDigest digest = node.store.digest();
    long before = fileBytes();
    assertThat(node.store.freePages().bytes()).isGreaterThan(ROWS / 2 * ROW_BYTES / 2);

    assertThat(node.store.vacuum(LONG).run())
        .isInstanceOfSatisfying(
            Vacuum.Outcome.Done.class,
            done -> {
              assertThat(done.isTruncated()).isTrue();
              assertThat(done.bytesBefore()).isEqualTo(before);
              assertThat(done.bytesAfter()).isLessThan(before * 2 / 3);
            });
    assertThat(fileBytes()).isLessThan(before * 2 / 3);
    assertThat(node.store.freePages().bytes()).isZero();
    assertThat(node.store.digest()).isEqualTo(digest);
    node.assertConsistent();
  }

  @Test
  void versionNumbersContinueAfterVacuum() {
    DbVersion last = node.write(100, 10);
    node.store.vacuum(LONG).run();
    assertThat(node.write(101, 10)).isEqualTo(last.next());
    execute("UPDATE t SET a = 7 WHERE id = 1");
    node.assertConsistent();
  }

  @Test
  void tableWithoutKeyKeepsItsRowids() {
    node.store.vacuum(LONG).run();
    assertThat(
            (long)
                node.store.onWriter(
                    replica -> number(replica.connection(), "SELECT min(rowid) FROM plain")))
        .isEqualTo(2);
  }

  @Test
  void vacuumIsAbandonedAtWritePauseLimit() throws IOException {
    long before = fileBytes();
    assertThat(node.store.vacuum(Duration.ZERO).run()).isInstanceOf(Vacuum.Outcome.Abandoned.class);
    assertThat(fileBytes()).isEqualTo(before);
    assertThat(node.file.resolveSibling("state.db-vacuum")).doesNotExist();
    node.write(100, 10);
    node.assertConsistent();
  }

  @Test
  void vacuumDoesNotStartWithoutSpaceForTheCopy() throws IOException {
    long before = fileBytes();
    Vacuum vacuum = node.store.vacuum(LONG, () -> new DiskSpace(1, 2));
    assertThat(vacuum.run())
        .isInstanceOfSatisfying(
            Vacuum.Outcome.InsufficientSpace.class,
            rejection -> assertThat(rejection.neededBytes()).isGreaterThan(before));
    assertThat(fileBytes()).isEqualTo(before);
  }

  @Test
  void readerContinuesAndFileShrinksAfterwards() throws IOException {
    long before = fileBytes();
    node.store.query(
        Deadline.NONE,
        session -> {
          String count = "SELECT count(*) FROM t";
          try (Statement rows = session.prepare(count)) {
            rows.step();
            assertThat(node.store.vacuum(LONG).run())
                .isInstanceOfSatisfying(
                    Vacuum.Outcome.Done.class, done -> assertThat(done.isTruncated()).isFalse());
            assertThat(rows.columnLong(0)).isEqualTo(ROWS / 2);
          }
          return true;
        });
    Eventually.await().until(() -> fileBytes() < before * 2 / 3);
  }

  @Test
  void leftoverCopyIsDeletedOnOpen(@TempDir Path directory) throws IOException {
    Path leftover = Files.createFile(directory.resolve("state.db-vacuum"));
    try (var other = new OneRowStore(directory)) {
      assertThat(other.rows()).isEqualTo(1);
      assertThat(leftover).doesNotExist();
    }
  }
}
