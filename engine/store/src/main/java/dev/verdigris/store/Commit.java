package dev.verdigris.store;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import org.jspecify.annotations.Nullable;

/// A committed local version.
///
/// @param actorVersions the local actor's entry in the version vector, including this version
/// @param lastSeq the sequence number of the last row that it touched
/// @param changes the whole version, if it is small and the listener requested changes; otherwise
///     null, and [Replication#readVersion] reads it
public record Commit(
    ActorVersions actorVersions,
    DbVersion version,
    Seq lastSeq,
    Timestamp timestamp,
    Changeset.@Nullable Full changes) {}
