package dev.verdigris.store;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import java.util.Collections;
import java.util.SortedMap;

/// Selects the chunks of a local version that are read back for a broadcast.
///
/// @param earlier versions that were stored before the commit; it need not have all of them
/// @param isRebroadcast whether the version may be old. Only its last chunk is then sent
public record BroadcastRead(
    DbVersion version, SortedMap<ActorId, ActorVersions> earlier, boolean isRebroadcast) {
  public static BroadcastRead of(Commit commit) {
    return new BroadcastRead(commit.version(), commit.earlierVersions(), false);
  }

  public static BroadcastRead rebroadcast(DbVersion version) {
    return new BroadcastRead(version, Collections.emptySortedMap(), true);
  }

  /// Returns whether to broadcast a chunk. Sync delivers the others.
  public boolean includes(Changeset.Full chunk) {
    return chunk.isFitForBroadcast() && (!isRebroadcast || isFitForRebroadcast(chunk));
  }

  /// An old version may be empty because its tombstones were collected. A stale peer would then count it
  /// as applied, although it has kept the rows.
  private static boolean isFitForRebroadcast(Changeset.Full chunk) {
    return chunk.seqs().last().equals(chunk.lastSeq()) && !chunk.changes().isEmpty();
  }
}
