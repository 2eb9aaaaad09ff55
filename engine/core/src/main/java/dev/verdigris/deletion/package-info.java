/// Keeps deleted rows deleted after their tombstones have been collected. `docs/design/deletion.md`
/// explains the design.
///
/// Start at [dev.verdigris.deletion.SyncGate], which finds out that a node has missed such deletions.
/// [dev.verdigris.deletion.KeyComparison] then finds the rows. Nothing here is thread-safe.
@NullMarked
package dev.verdigris.deletion;

import org.jspecify.annotations.NullMarked;
