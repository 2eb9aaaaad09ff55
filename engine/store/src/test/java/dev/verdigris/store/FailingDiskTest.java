package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// A disk that is full, is read-only or fails, and is well again.
@Isolated("its limit on the size of files is the whole process's")
class FailingDiskTest {
  private static final long LARGE = 300_000;

  private final OneRowStore node;

  FailingDiskTest(@TempDir Path folder) {
    node = new OneRowStore(folder);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void assertBookAgrees(long head) {
    ActorVersions book = node.store.books().getOrDefault(node.store.actor(), ActorVersions.EMPTY);
    assertThat(book.head()).isEqualTo(new DbVersion(head));
    node.assertSound();
    node.close();
    try (Replica stored =
        Replica.open(ReplicaConfig.file(node.file, null), new HybridClock(() -> 1_000_000_000L))) {
      assertThat(stored.books().get(stored.actor())).isEqualTo(book);
    }
  }

  @Test
  void aFullDiskFailsWritesUntilThereIsRoomAgain() {
    node.set("PRAGMA max_page_count = 1"); // as many as it has
    node.assertFails(ResultCode.FULL, LARGE);
    node.set("PRAGMA max_page_count = 100000");
    node.assertRecovers(LARGE);
    assertBookAgrees(2);
  }

  @Test
  void aDiskThatFailsTheCommitLeavesVersionsAndBookAsTheyWere() throws IOException {
    try (var limit = new FileSizeLimit(Files.size(Path.of(node.file + "-wal")) + 8_192)) {
      assertThat(limit).isNotNull();
      node.assertFails(ResultCode.IOERR, LARGE);
    }
    node.assertRecovers(LARGE);
    assertBookAgrees(2);
  }

  @Test
  void aTableWithoutRowNumbersLeftIsNoFullDisk() {
    assertThatThrownBy(
            () ->
                node.store.transact(
                    Deadline.NONE,
                    session -> {
                      session.execute("CREATE TABLE local(id INTEGER PRIMARY KEY AUTOINCREMENT)");
                      session.execute("INSERT INTO local VALUES (9223372036854775807)");
                      return session.execute("INSERT INTO local DEFAULT VALUES");
                    }))
        .isInstanceOfSatisfying(
            SqliteException.class,
            failure -> assertThat(failure.code()).isEqualTo(ResultCode.FULL));
    node.write(2, LARGE);
    assertThat(node.store.health()).isInstanceOf(Health.Well.class);
  }

  @Test
  void aReadOnlyDiskFailsWritesUntilItTakesThemAgain() {
    node.set("PRAGMA query_only = ON");
    node.assertFails(ResultCode.READONLY, LARGE);
    node.set("PRAGMA query_only = OFF");
    node.assertRecovers(LARGE);
    assertBookAgrees(2);
  }

  @Test
  void aCheckpointThatFailsMakesTheNodeUnwellToo() throws IOException {
    node.write(2, 4 * LARGE);
    // The store's own checkpoint may be under way.
    Patience.await()
        .until(
            () ->
                node.store.onWriter(
                    replica ->
                        replica
                            .storage()
                            .checkpoint(Checkpoint.Mode.TRUNCATE, Duration.ofSeconds(1))));
    try (var limit = new FileSizeLimit(Files.size(node.file) + 4_096)) {
      assertThat(limit).isNotNull();
      node.write(3, LARGE); // fits into the log, which is shorter than the file is to become
      node.awaitUnwell("checkpoints");
    }
    node.awaitWell();
    assertThat(node.rows()).isEqualTo(3);
    assertBookAgrees(3);
  }
}
