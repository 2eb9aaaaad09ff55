package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.Health;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Tests a disk that becomes full, read-only or faulty, and then recovers.
@Isolated("the file size limit applies to the whole process")
@Tag("long")
class FailingDiskTest {
  private static final long LARGE = 300_000;

  private final OneRowStore node;

  FailingDiskTest(@TempDir Path directory) {
    node = new OneRowStore(directory);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void assertVersionVectorHead(long head) {
    ActorVersions versions =
        node.store.versionVector().getOrDefault(node.store.actor(), ActorVersions.EMPTY);
    assertThat(versions.head()).isEqualTo(new DbVersion(head));
    node.assertConsistent();
    node.close();
    try (Replica stored =
        Replica.open(ReplicaConfig.file(node.file, null), new HybridClock(() -> 1_000_000_000L))) {
      assertThat(stored.versionVector().get(stored.actor())).isEqualTo(versions);
    }
  }

  @Test
  void fullDiskFailsWritesUntilSpaceIsFreed() {
    node.runPragma("PRAGMA max_page_count = 1"); // SQLite raises this to the current page count.
    node.assertFails(ResultCode.FULL, LARGE);
    node.runPragma("PRAGMA max_page_count = 100000");
    node.assertRecovers(LARGE);
    assertVersionVectorHead(2);
  }

  @Test
  void failedCommitLeavesVersionVectorUnchanged() {
    // The limit is below the 64 KiB of the store's disk probe. Otherwise a probe could fit into a
    // restarted WAL, and commits would count as working again before the test has seen them fail.
    try (var limit = new FileSizeLimit(32 * 1_024)) {
      assertThat(limit).isNotNull();
      node.assertFails(ResultCode.IOERR, LARGE);
    }
    node.assertRecovers(LARGE);
    assertVersionVectorHead(2);
  }

  @Test
  void rowidExhaustionIsNotReportedAsFullDisk() {
    assertThatThrownBy(() ->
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
    assertThat(node.store.health()).isInstanceOf(Health.Healthy.class);
  }

  @Test
  void readOnlyDiskFailsWritesUntilItIsWritableAgain() {
    node.runPragma("PRAGMA query_only = ON");
    node.assertFails(ResultCode.READONLY, LARGE);
    node.runPragma("PRAGMA query_only = OFF");
    node.assertRecovers(LARGE);
    assertVersionVectorHead(2);
  }

  @Test
  void failedCheckpointMakesNodeUnhealthy() throws IOException {
    node.write(2, 4 * LARGE);
    // A background checkpoint may be running.
    Eventually.await()
        .until(() ->
            node.store.onWriter(replica ->
                replica.storage().checkpoint(Checkpoint.Mode.TRUNCATE, Duration.ofSeconds(1))));
    try (var limit = new FileSizeLimit(Files.size(node.file) + 4_096)) {
      assertThat(limit).isNotNull();
      node.write(3, LARGE); // This fits in the WAL, but the database file cannot grow to hold it.
      node.awaitUnhealthy("checkpoints");
    }
    node.awaitHealthy();
    assertThat(node.rows()).isEqualTo(3);
    assertVersionVectorHead(3);
  }
}
