package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Health;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a store on a dedicated small disk, if the test may mount one. [FailingDiskTest] covers
/// more cases with resource limits.
class SmallDiskTest {
  private static final long LARGE = 3_000_000;

  private final SmallDisk disk;
  private final OneRowStore node;

  SmallDiskTest(@TempDir Path parent) throws IOException {
    disk = new SmallDisk(parent);
    node = new OneRowStore(disk.directory());
  }

  @AfterEach
  void close() throws IOException {
    node.close();
    disk.close();
  }

  @Test
  void fullDiskAcceptsWritesAgainOnceSpaceIsFreed() throws IOException {
    disk.fill(node);
    node.assertFails(ResultCode.FULL, LARGE);
    disk.freeSpace(node);
    node.assertRecovers(LARGE);
    node.close();
    node.assertConsistent();
  }

  @Test
  void idleNodeDetectsFullDisk() throws IOException {
    disk.fill(node);
    if (!disk.isMounted()) { // The real disk has space, so the node would not probe it.
      node.assertFails(ResultCode.FULL, LARGE);
    }
    node.awaitUnhealthy("commits");
    disk.freeSpace(node);
    node.awaitHealthy();
  }

  @Test
  void nearlyFullDiskIsReportedWhileStillWritable() {
    DiskSpace space = node.store.diskSpace();
    assertThat(space.totalBytes()).isEqualTo(disk.directory().toFile().getTotalSpace());
    assertThat(node.store.health()).isInstanceOf(Health.Healthy.class);
    if (disk.isMounted()) { // Otherwise the free space depends on the test machine.
      assertThat(space.isNearlyFull()).isTrue();
    }
  }

  @Test
  void readOnlyDiskFailsWritesWithoutStoppingTheNode() throws IOException {
    disk.makeReadOnly(node);
    node.assertFails(ResultCode.READONLY, LARGE);
    checkpoint();
    assertThat(node.rows()).isEqualTo(1);
    node.close();
    node.assertConsistent();
  }

  /// Tries a checkpoint. SQLite reports a failed sync, which would normally be fatal, but no data
  /// was lost here.
  private void checkpoint() {
    try {
      node.store.onWriter(
          replica -> replica.storage().checkpoint(Checkpoint.Mode.TRUNCATE, Duration.ofSeconds(1)));
    } catch (SqliteException failure) {
      assertThat(failure.isDiskError()).as(failure.message()).isTrue();
    }
  }
}
