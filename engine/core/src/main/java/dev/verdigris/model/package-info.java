/// The replication data model: identifiers, versions, values, changes and version vector entries.
/// Start with [Changeset], then read [ActorVersions].
///
/// Every type is an immutable value. The terms follow cr-sqlite and are defined in
/// `docs/vocabulary.md`. Conflict resolution is in `dev.verdigris.crdt`, and network messages are
/// in `dev.verdigris.protocol`.
@NullMarked
package dev.verdigris.model;

import org.jspecify.annotations.NullMarked;
