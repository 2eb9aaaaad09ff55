package dev.verdigris.sync;

import java.util.Optional;

/// The rules for offering, requesting and accepting a snapshot that depend on a node's files. [SyncClient]
/// has those that depend on versions. See `docs/design/sync.md#snapshots`.
///
/// @param bytesMin the size of the smallest snapshot. A smaller database syncs as quickly
///     incrementally, and the receiver then needs no restart
/// @param sizeRatioMin a snapshot must be this many times as large as the receiver's database, because
///     the local data must be copied into it while the node is stopped
/// @param growthBytesMax how far a snapshot may exceed its announced size, because the source
///     continues to write
public record SnapshotPolicy(long bytesMin, int sizeRatioMin, long growthBytesMax) {
  public static final SnapshotPolicy DEFAULT = new SnapshotPolicy(32L << 20, 4, 64L << 20);

  /// A node that may send a snapshot. The policy reads the more expensive values last.
  public interface Source {
    /// Returns false while the node sends another snapshot, or its rows are known to be wrong.
    boolean canSend();

    /// Returns the size of the database files, which is at least [#usedBytes].
    long fileBytes();

    long usedBytes();

    boolean hasSpaceFor(long bytes);
  }

  /// A node that may receive a snapshot.
  public interface Receiver {
    boolean hasSpaceFor(long bytes);

    /// Returns whether the database lists the result of a comparison of keys.
    boolean hasMissedDeletions();

    /// Returns whether the database has a table, view or trigger that is not replicated.
    boolean hasLocalObjects();
  }

  /// Returns the approximate size in bytes of the snapshot to offer, or 0 to offer none.
  public long offer(Source source) {
    if (source.fileBytes() < bytesMin || !source.canSend()) {
      return 0;
    }
    long bytes = source.usedBytes();
    return bytes >= bytesMin && source.hasSpaceFor(bytes) ? bytes : 0;
  }

  /// Returns whether an offer is large enough for a node with a database file of this size.
  public boolean isWorthRequesting(long offeredBytes, long fileBytes) {
    return fileBytes <= offeredBytes / sizeRatioMin;
  }

  /// Returns why a node must not request a snapshot that [is worth it][#isWorthRequesting], or empty.
  public Optional<String> reasonToDecline(long offeredBytes, Receiver receiver) {
    if (!receiver.hasSpaceFor(2 * offeredBytes)) {
      return Optional.of("there is not enough free disk space");
    }
    if (receiver.hasMissedDeletions()) {
      return Optional.of("the database lists rows that were removed or kept after a long absence");
    }
    return receiver.hasLocalObjects()
        ? Optional.of("the database has local-only tables, views or triggers")
        : Optional.empty();
  }

  /// Returns the size beyond which a download fails.
  public long downloadBytesMax(long offeredBytes) {
    return offeredBytes + growthBytesMax;
  }

  /// Returns why a stopped node must not install the snapshot that it has downloaded, or empty.
  public Optional<String> reasonNotToInstall(Receiver receiver) {
    return receiver.hasLocalObjects()
        ? Optional.of("a local-only table, view or trigger was created during the download")
        : Optional.empty();
  }
}
