/// Stores and reads versions: the rows that each one modified, its reconstruction as changesets,
/// the pruning of its log, and the actor that it belongs to. `dev.verdigris.store` schedules
/// pruning, and `dev.verdigris.sync` decides what to request.
///
/// Start with `VersionLog`, then read `ChangesReader` and `VersionVectorTables`. Every object is
/// confined to the thread that owns its connection. See `docs/design/crdt-engine.md` and
/// `docs/design/forks.md#lost-commits`.
@NullMarked
package dev.verdigris.crr.versions;

import org.jspecify.annotations.NullMarked;
