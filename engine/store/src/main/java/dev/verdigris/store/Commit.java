package dev.verdigris.store;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.EpochState;
import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A committed local version.
///
/// @param actorVersions the local actor's entry in the version vector, including this version
/// @param lastSeq the sequence number of the last row that it touched
/// @param changes the whole version, if it is small and the listener requested changes; otherwise
///     null, and [Replication#readForBroadcast] reads it
/// @param renewedEpoch the epoch that begins with this version, if the process has replaced the one
///     that it started with
/// @param epochId the epoch of this version
/// @param reliesOnStoredRows whether a statement may have left a row unchanged because its work was
///     already done. Only a transaction that waits for replicas is examined; for others it is true
/// @param earlierVersions versions that were stored before this one; it need not have all of them
public record Commit(
    ActorVersions actorVersions,
    DbVersion version,
    Seq lastSeq,
    Timestamp timestamp,
    Changeset.@Nullable Full changes,
    EpochState.@Nullable Current renewedEpoch,
    long epochId,
    boolean reliesOnStoredRows,
    SortedMap<ActorId, ActorVersions> earlierVersions) {
  /// Creates a commit that begins no epoch.
  public Commit(
      ActorVersions actorVersions,
      DbVersion version,
      Seq lastSeq,
      Timestamp timestamp,
      Changeset.@Nullable Full changes) {
    this(
        actorVersions,
        version,
        lastSeq,
        timestamp,
        changes,
        null,
        Epoch.LEGACY_ID,
        true,
        Collections.emptySortedMap());
  }
}
