package dev.verdigris.store;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import org.jspecify.annotations.Nullable;

/// A version of our own.
///
/// @param book what we hold of ourselves, this version included
/// @param lastSeq the position of the last row it touched
/// @param changes all of the version, if it is small and the listener wants that; else null, and
///     [Store#readVersion] has it
public record Commit(
    ActorVersions book,
    DbVersion version,
    Seq lastSeq,
    Timestamp timestamp,
    Changeset.@Nullable Full changes) {}
