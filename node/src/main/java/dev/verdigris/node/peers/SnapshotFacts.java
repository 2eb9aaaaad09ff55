package dev.verdigris.node.peers;

import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.database.PeerSnapshot;
import dev.verdigris.sync.SnapshotPolicy;
import java.nio.file.Path;

/// Reads what the [SnapshotPolicy] needs to know about a database file. All methods but [#hasSpaceFor]
/// open the file, and need a platform thread.
record SnapshotFacts(Path database) implements SnapshotPolicy.Receiver {
  @Override
  public boolean hasSpaceFor(long bytes) {
    DiskSpace space = DiskSpace.of(database.toFile());
    return !new DiskSpace(space.freeBytes() - bytes, space.totalBytes()).isNearlyFull();
  }

  @Override
  public boolean hasMissedDeletions() {
    return PeerSnapshot.hasMissedDeletions(database);
  }

  @Override
  public boolean hasLocalObjects() {
    return PeerSnapshot.hasLocalObjects(database);
  }
}
