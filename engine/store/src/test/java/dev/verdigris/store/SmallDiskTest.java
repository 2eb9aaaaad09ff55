package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A store on a disk of its own, where the test may mount one. [FailingDiskTest] has more cases,
/// made with limits instead of disks.
class SmallDiskTest {
  private static final long LARGE = 3_000_000;

  private final SmallDisk disk;
  private final OneRowStore node;

  SmallDiskTest(@TempDir Path place) throws IOException {
    disk = new SmallDisk(place);
    node = new OneRowStore(disk.folder());
  }

  @AfterEach
  void close() throws IOException {
    node.close();
    disk.close();
  }

  @Test
  void aFullDiskTakesWritesAgainOnceThereIsRoom() throws IOException {
    disk.fill(node);
    node.assertFails(ResultCode.FULL, LARGE);
    disk.makeRoom(node);
    node.assertRecovers(LARGE);
    node.close();
    node.assertSound();
  }

  @Test
  void anIdleNodeNoticesThatItsDiskIsFull() throws IOException {
    disk.fill(node);
    if (!disk.isMounted()) { // the disk that the node would look at has room
      node.assertFails(ResultCode.FULL, LARGE);
    }
    node.awaitUnwell("commits");
    disk.makeRoom(node);
    node.awaitWell();
  }

  @Test
  void aDiskThatIsNearlyFullIsSaidWhileItStillTakesWrites() {
    DiskSpace room = node.store.room();
    assertThat(room.allBytes()).isEqualTo(disk.folder().toFile().getTotalSpace());
    assertThat(node.store.health()).isInstanceOf(Health.Well.class);
    if (disk.isMounted()) { // else it is whatever disk the test runs on
      assertThat(room.isNearlyFull()).isTrue();
    }
  }

  @Test
  void aDiskThatBecomesReadOnlyFailsWritesAndEndsNoNode() throws IOException {
    disk.makeReadOnly(node);
    node.assertFails(ResultCode.READONLY, LARGE);
    checkpoint();
    assertThat(node.rows()).isEqualTo(1);
    node.close();
    node.assertSound();
  }

  /// SQLite calls it a failed sync, after which a node may not go on; here nothing was lost.
  private void checkpoint() {
    try {
      node.store.onWriter(
          replica -> replica.storage().checkpoint(Checkpoint.Mode.TRUNCATE, Duration.ofSeconds(1)));
    } catch (SqliteException failure) {
      assertThat(failure.isOfDisk()).as(failure.message()).isTrue();
    }
  }
}
